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
  <artifactId>freshet-recovery</artifactId>
  <name>Freshet: recovery</name>
  <dependencies>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-common</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-objectstore</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-wal</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-storage</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-metadata</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-broker</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-server</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-tables-api</artifactId></dependency>
    <!-- Only for EntryNames. `freshet storage` runs without lib/table, so Iceberg must not be on this class path. -->
    <dependency>
      <groupId>io.freshet</groupId><artifactId>freshet-tables-engine</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>
</project>
