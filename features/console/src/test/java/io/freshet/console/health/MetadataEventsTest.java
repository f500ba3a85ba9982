// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.metadata.FenceBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataEventsTest {
    private static final long START_MS = 1_000_000;

    private final List<Event> events = new ArrayList<>();
    private final MetadataEvents listener = new MetadataEvents(events::add, topic -> false);
    private MetadataImage image = MetadataImage.EMPTY;

    @ParameterizedTest
    @CsvSource({"2500, 0", "14999, 0", "15000, 1"})
    void aBrokerThatHasJustStartedReportsNoLostSession(long afterMs, int reported) {
        apply(
                START_MS,
                new RegisterBrokerRecord().setBrokerId(2).setBrokerEpoch(7).setFenced(false));
        apply(START_MS + afterMs, new FenceBrokerRecord().setId(2).setEpoch(7));

        assertThat(events).hasSize(reported).allMatch(event -> event.key().equals(EventLog.lostSession(2)));
    }

    private void apply(long atMs, ApiMessage record) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, atMs, true));
        listener.onChange(delta, image);
    }
}
