<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: whoever imports this would also get the parent's versions of Netty, JUnit and Jackson. -->
  <groupId>dev.dunlin</groupId>
  <artifactId>dunlin-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Dunlin BOM</name>
  <description>The versions of Dunlin's artifacts.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-backup</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-clusterbus</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-controlplane</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-formats</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dunlin</groupId>
        <artifactId>dunlin-testcontainers</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <!-- `mvn spotless:apply` looks for the plugin in every module. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
