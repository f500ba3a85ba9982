<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.freshet.ecosystem</groupId>
  <artifactId>ecosystem</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <name>Freshet: programs of the ecosystem</name>
  <description>Each product runs on the class path that it asks for: nothing here inherits the versions of the server. run.sh runs them.</description>

  <modules>
    <module>cluster</module>
    <module>connect</module>
    <module>debezium</module>
    <module>flink</module>
    <module>mirrormaker</module>
    <module>spark</module>
    <module>spring</module>
  </modules>

  <properties>
    <jvm.options/>
    <strict>false</strict>
    <!-- The newest that Flink 2.2 and Spark 4.1 support for the classes of a job. -->
    <maven.compiler.release>21</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <failOnWarning>${strict}</failOnWarning>
          <compilerArgs><arg>-Xlint:all,-processing,-serial,-options,-classfile,-path</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <includes><include>**/*ST.java</include></includes>
          <argLine>-Xmx1g ${jvm.options}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <forkedProcessTimeoutInSeconds>1200</forkedProcessTimeoutInSeconds>
        </configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
        <configuration>
          <java>
            <palantirJavaFormat><version>2.103.0</version></palantirJavaFormat>
            <removeUnusedImports/>
            <importOrder/>
            <licenseHeader><content>// SPDX-License-Identifier: Apache-2.0</content></licenseHeader>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
