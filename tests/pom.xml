<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.freshet</groupId>
    <artifactId>freshet</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>freshet-tests</artifactId>
  <name>Freshet: tests</name>

  <properties>
    <!-- -Dtest.forks=1 runs one test class at a time. -->
    <test.forks>2</test.forks>
    <test.order>alphabetical</test.order>
    <!-- The shards of .ci/run select executions with these properties. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <skip.unit>${skipTests}</skip.unit>
    <skip.simulations>${skipTests}</skip.simulations>
    <skip.integration>${skipITs}</skip.integration>
    <skip.alone>${skipITs}</skip.alone>
    <skip.kerberos>${skipITs}</skip.kerberos>
  </properties>

  <dependencies>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-test-kit</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-broker</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-server</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-cli</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-objectstore</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>9.11.1</version><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.openlineage</groupId><artifactId>openlineage-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId></dependency>
    <!-- Iceberg's catalog tests and its REST servlet, which runs on the Jetty of s3proxy. -->
    <dependency>
      <groupId>org.apache.iceberg</groupId><artifactId>iceberg-core</artifactId><version>${iceberg.version}</version>
      <classifier>tests</classifier><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.iceberg</groupId><artifactId>iceberg-api</artifactId><version>${iceberg.version}</version>
      <classifier>tests</classifier><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Only for the build order: system tests start the packaged distribution. -->
    <dependency>
      <groupId>io.freshet</groupId><artifactId>freshet-dist</artifactId><version>${project.version}</version><type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The system tests, simulations and benchmarks of features need this module's harness and the distribution. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/main/java</root>
                <root>${project.basedir}/../features/schemas/src/harness/java</root>
                <root>${project.basedir}/../features/zones/src/harness/java</root>
              </compileSourceRoots>
            </configuration>
          </execution>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/test/java</root>
                <root>${project.basedir}/../features/console/src/system/java</root>
                <root>${project.basedir}/../features/cost/src/system/java</root>
                <root>${project.basedir}/../features/link/src/system/java</root>
                <root>${project.basedir}/../features/schemas/src/system/java</root>
                <root>${project.basedir}/../features/tables/src/system/java</root>
                <root>${project.basedir}/../features/zones/src/system/java</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- tests/oracle starts its brokers on this class path -->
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
            <configuration>
              <excludedGroups>simulated</excludedGroups>
              <skipTests>${skip.unit}</skipTests>
            </configuration>
          </execution>
          <execution>
            <!-- Kafka's Raft client iterates over hash sets. Constant identity hash codes make a seed determine the whole run. -->
            <id>simulations</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <excludedGroups>!simulated</excludedGroups>
              <skipTests>${skip.simulations}</skipTests>
              <forkCount>${test.forks}</forkCount>
              <argLine>@{jacoco.agent} ${test.jvm.args} ${test.jit} -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockExperimentalVMOptions -XX:hashCode=2</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <runOrder>${test.order}</runOrder>
          <systemPropertyVariables>
            <freshet.dist>${project.basedir}/../bin/target/freshet-${project.version}/freshet-${project.version}</freshet.dist>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Inherited by the servers and tools that tests start. -->
            <KAFKA_JVM_PERFORMANCE_OPTS>${test.jit}</KAFKA_JVM_PERFORMANCE_OPTS>
          </environmentVariables>
        </configuration>
        <!-- Each class runs in exactly one execution, also when it is selected by name. -->
        <executions>
          <execution>
            <id>default</id>
            <configuration>
              <excludedGroups>alone | kerberos</excludedGroups>
              <skipITs>${skip.integration}</skipITs>
              <forkCount>${test.forks}</forkCount>
            </configuration>
          </execution>
          <execution>
            <id>alone</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <excludedGroups>!alone</excludedGroups>
              <skipITs>${skip.alone}</skipITs>
            </configuration>
          </execution>
          <execution>
            <!-- A JVM keeps the first Kerberos configuration that it reads, and the table tests read one. -->
            <id>kerberos</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <excludedGroups>!kerberos</excludedGroups>
              <skipITs>${skip.kerberos}</skipITs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
