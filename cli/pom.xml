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
  <artifactId>freshet-cli</artifactId>
  <name>Freshet: command line</name>
  <dependencies>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-common</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-objectstore</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-storage</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-metadata</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-broker</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-server</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-schemas-registry</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-tables-engine</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-recovery</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-command</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-feature-console</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-feature-cost</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-feature-link</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-feature-schemas</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-feature-tables</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-feature-zones</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-test-kit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
