// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsDelta;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.metadata.SupportedConfigChecker;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultWalTest {
    @ParameterizedTest
    @CsvSource({"1,1,true,", "1,1,false,s3", "2,2,true,s3", "3,1,true,express", "1,3,true,express", "5,5,false,express"
    })
    void followsTheLayoutOfANewCluster(int voters, int listed, boolean isBroker, @Nullable String lane) {
        ConfigurationsDelta delta = new ConfigurationsDelta(ConfigurationsImage.EMPTY, SupportedConfigChecker.TRUE);

        DefaultWal.bootstrap(Map.of(DefaultWal.LAYOUT, new DefaultWal.Layout(listed, isBroker)), voters)
                .forEach(record -> delta.replay((ConfigRecord) record.message()));

        assertThat(DefaultWal.of(delta.apply()))
                .isEqualTo(Optional.ofNullable(lane).map(name -> new DefaultWal(name, false)));
    }

    @Test
    void theRecordOfTheFirstReleaseWithADefaultYieldsToOtherKeys() {
        ConfigurationsDelta delta = new ConfigurationsDelta(ConfigurationsImage.EMPTY, SupportedConfigChecker.TRUE);

        delta.replay(new ConfigRecord()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName("initial")
                .setName("wal.lane")
                .setValue("express"));

        assertThat(DefaultWal.of(delta.apply())).contains(new DefaultWal("express", true));
    }
}
