// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import io.freshet.tests.MavenJars;
import io.freshet.tests.kit.KafkaProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A release of Apache Kafka from 2.1 to 3.9. */
record KafkaRelease(String version) {
    KafkaProcess start(Path directory, Map<String, String> overrides) throws IOException, InterruptedException {
        Map<String, String> settings = new HashMap<>(overrides);
        settings.put("authorizer.class.name", authorizer());
        return KafkaProcess.startWithZooKeeper(KafkaProcess.Setup.forTest(resolve()), directory, settings);
    }

    /** The directory of the broker's jars. */
    Path resolve() throws IOException, InterruptedException {
        String kafka = "org.apache.kafka:kafka_2.12:" + version;
        // ZooKeeper 3.4 cannot connect on Java 14 and later.
        return isBefore("2.4")
                ? MavenJars.resolve("kafka-" + version, kafka, "org.apache.zookeeper:zookeeper:3.5.9")
                : MavenJars.resolve("kafka-" + version, kafka);
    }

    boolean isBefore(String other) {
        return Runtime.Version.parse(version + ".1").compareTo(Runtime.Version.parse(other + ".0.1")) < 0;
    }

    String authorizer() {
        return isBefore("2.4") ? "kafka.security.auth.SimpleAclAuthorizer" : "kafka.security.authorizer.AclAuthorizer";
    }
}
