// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.ReplicaNodes;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaAdmissionTest {
    /** Node 4 has the mark "new". The racks are those of nodes 1 to 4, with a dash for none. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            abcc | 1:x 2:x 3:x   | false
            abcc | 1:x 2:x 4:new | false
            abcc | 1:x 2:x 4:old | true
            abcc | 1:x 2:x 4:    | true
            abcc | 1:x 2:x 3:    | true
            abcc | 1:x 2:x 9:x   | true
            abca | 1:x 2:x 3:    | false
            aaaa | 1:x 2:x 3:    | true
            ---- | 1:x 2:x 3:    | true
            """)
    void waitsOnlyForWalsThatWillGainAStore(String racks, String placement, boolean isNeeded) {
        List<ReplicaNodes.Node> nodes = IntStream.rangeClosed(1, 4)
                .mapToObj(id -> new ReplicaNodes.Node(id, ReplicaNodes.Role.BROKER, rack(racks, id)))
                .toList();
        List<WalStore> stores = Stream.of(placement.split(" "))
                .map(store -> WalStore.replica(Integer.parseInt(store.substring(0, 1)), store.substring(2)))
                .toList();

        assertThat(new ReplicaAdmission.Candidate(4, rack(racks, 4), Optional.of("new"), nodes).isNeededBy(stores))
                .isEqualTo(isNeeded);
    }

    private static String rack(String racks, int id) {
        return racks.substring(id - 1, id).replace("-", "");
    }
}
