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
  <artifactId>freshet-storage</artifactId>
  <name>Freshet: storage</name>
  <dependencies>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-common</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-objectstore</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-wal</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.freshet</groupId><artifactId>freshet-objectstore</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
