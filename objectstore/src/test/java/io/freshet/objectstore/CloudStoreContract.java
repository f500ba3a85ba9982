// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.objectstore.testing.CloudServer;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract, and what else both drivers of REST APIs must do. */
abstract class CloudStoreContract extends ObjectStoreContract {
    static final String PREFIX = "cluster/one";

    final StoreFixture fixture = new StoreFixture();
    private ObjectStore store;

    abstract CloudServer server();

    /** The output of the command {@code read} of the vendor's SDK. */
    abstract String readWithSdk(String prefix) throws Exception;

    @BeforeEach
    void open() {
        store = fixture.open(server().uri(PREFIX), server().credentials());
    }

    @AfterEach
    void close() {
        store.close();
        fixture.close();
    }

    @Override
    ObjectStore store() {
        return store;
    }

    @Test
    void theVendorsSdkReadsWhatTheDriverWrote() throws Exception {
        byte[] small = randomBytes(70_000, 1);
        byte[] large = randomBytes(20_000_001, 2);
        get(store.putIfAbsent("sdk/created", List.of(ByteBuffer.wrap(small))));
        get(store.putChunks("sdk/in/parts", chunks(large, 3_000_000)));

        assertThat(readWithSdk(PREFIX + "/sdk/").lines().toList())
                .satisfiesExactly(
                        line -> assertThat(line).matches(expected("created", small)),
                        line -> assertThat(line).matches(expected("in/parts", large)));
    }

    private static String expected(String name, byte[] bytes) throws Exception {
        return PREFIX + "/sdk/" + name + " " + bytes.length + " "
                + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)) + " [0-9a-f-]{36}";
    }

    @Test
    void keysStayBelowThePrefix() {
        get(store.put("inside/a", text("x")));
        try (ObjectStore root = fixture.open(server().uri(""), server().credentials());
                ObjectStore sibling = fixture.open(server().uri(PREFIX + "0"), server().credentials())) {
            assertThat(get(root.stat(PREFIX + "/inside/a"))).isPresent();
            assertThat(get(sibling.list("", "", 10)).objects()).isEmpty();
        }
    }

    @Test
    void aMissingBucketIsNotTakenForAMissingObject() {
        String uri = server().uri(PREFIX).replaceFirst("://freshet", "://absent");
        try (ObjectStore absent = fixture.open(uri, server().credentials())) {
            assertFails(absent.stat("a"), ErrorKind.DENIED);
            assertFails(absent.putIfAbsent("a", text("x")), ErrorKind.MISSING);
            assertThat(get(absent.delete(List.of("a"))).failed()).containsOnlyKeys("a");
            assertThatThrownBy(() -> get(absent.list("", "", 1))).hasMessageContaining("check that 'absent' exists");
        }
    }

    @Test
    void aLargeSecondCreateIsRejected() {
        get(store.put("taken", text("x")));
        assertThat(get(store.putIfAbsent("taken", List.of(ByteBuffer.allocateDirect(5 << 20)))))
                .isEqualTo(ObjectStore.PutOutcome.ALREADY_EXISTS);
    }
}
