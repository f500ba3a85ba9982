// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.topic;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;

class FetchHookTest {
    @Test
    void aRequestForABrokerThatIsDownFailsAsWithoutTheHook() throws Exception {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress("127.0.0.1", 0));
            try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", "127.0.0.1:" + notListening.getLocalPort()),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer())) {
                FetchHook.install(consumer, new FetchGuard(100_000, 50_000, 10));

                assertThatThrownBy(() -> consumer.partitionsFor("orders", Duration.ofMillis(500)))
                        .isInstanceOf(TimeoutException.class);
            }
        }
    }
}
