<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.freshet</groupId>
    <artifactId>freshet</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>freshet-tests</artifactId>
  <name>Freshet: tests</name>
  <dependencies>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-broker</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-server</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-cli</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- for tests/oracle, whose own class path is another one -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>host</id>
            <phase>process-test-classes</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <outputFile>${project.build.directory}/host.classpath</outputFile>
              <includeScope>test</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration><excludes><exclude>**/sim/**</exclude></excludes></configuration>
          </execution>
          <execution>
            <!-- Kafka's Raft client keeps what waits in sets, whose order comes from objects' hash codes: with constant ones a seed is all
                 there is to a simulation. -->
            <id>simulations</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <includes><include>**/sim/**/*Test.java</include></includes>
              <!-- Each runs in one thread, on virtual time: side by side they are as good. -->
              <forkCount>2</forkCount>
              <argLine>@{jacoco.agent} ${test.jvm.args} ${test.jit} -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockExperimentalVMOptions -XX:hashCode=2</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>default</id>
            <configuration><excludes><exclude>**/KerberosIT.java</exclude></excludes></configuration>
          </execution>
          <execution>
            <!-- Java keeps the first Kerberos configuration of a process, and tests of tables have it read one. -->
            <id>kerberos</id>
            <goals><goal>integration-test</goal></goals>
            <configuration><includes combine.self="override"><include>**/KerberosIT.java</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
