// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZonePlacementTest {
    /** One letter per broker, from ID 0. */
    private static Map<Integer, BrokerEligibility> brokers(String zones) {
        Map<Integer, BrokerEligibility> brokers = new TreeMap<>();
        for (int id = 0; id < zones.length(); id++) {
            brokers.put(
                    id,
                    new BrokerEligibility(
                            id, zones.substring(id, id + 1), false, true, false, false, false, List.of(), -1));
        }
        return brokers;
    }

    @ParameterizedTest
    @CsvSource({"aabbcc,2,2", "aabbcc,3,3", "aaabbbccc,4,3", "aabbc,3,2", "aaaabc,3,2", "aaaaab,2,1", "aabbcc,7,3"})
    void spreadsEachTopicWithoutOverloadingASmallZone(String zones, int partitions, int minZones) {
        Placement placement = new Placement(MetadataImage.EMPTY, brokers(zones).values());
        int[] led = new int[zones.length()];

        for (int topic = 0; topic < 60; topic++) {
            Placement.Places places = placement.places();
            Set<Character> used = new HashSet<>();
            for (int partition = 0; partition < partitions; partition++) {
                int leader = places.next(1).get(0);
                led[leader]++;
                used.add(zones.charAt(leader));
            }
            assertThat(used).hasSizeGreaterThanOrEqualTo(minZones);
        }

        IntSummaryStatistics counts = Arrays.stream(led).summaryStatistics();
        assertThat(counts.getMax() - counts.getMin()).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"aabbcc,5", "aaaaaa,2", "abbbcc,2"})
    void aSuccessorInTheSameZoneTakesUpToAQuarterMoreThanTheMean(String zones, int takenByBrokerOne) {
        PartitionDistributor spread =
                new PartitionDistributor(List.of(1, 2, 3, 4, 5), Map.of(0, 10, 1, 10, 2, 10, 3, 10, 4, 10, 5, 10));
        int[] taken = new int[zones.length()];

        for (int partition = 0; partition < 10; partition++) {
            taken[spread.nextAfter(0, brokers(zones), broker -> false).orElseThrow()]++;
        }

        assertThat(taken[1]).isEqualTo(takenByBrokerOne);
        assertThat(Arrays.copyOfRange(taken, 2, 6)).containsAnyOf(1, 2).doesNotContain(0);
    }
}
