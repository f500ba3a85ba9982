// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaTest {
    @ParameterizedTest
    @CsvSource({
        "user=a,true",
        "client-id=c,true",
        "user=a client-id=,true",
        "user= client-id=c,false",
        "user=,false",
        "client-id=,false",
        "ip=127.0.0.1,false"
    })
    void onlyQuotasOfNamedUsersOrClientsAreCopied(String entity, boolean isNamed) {
        assertThat(quota(entity).isNamed()).isEqualTo(isNamed);
    }

    @ParameterizedTest
    @CsvSource({
        "user=a client-id=c,user=a,true",
        "user=a client-id=,user=a,true",
        "user=a client-id=c,user=a client-id=,true",
        "user=a client-id=c,user=b,false",
        "user=a,user=,false",
        "user=a,user=a client-id=c,false"
    })
    void aQuotaOfAClientOverridesThatOfItsUser(String copied, String local, boolean overrides) {
        assertThat(quota(copied).overridesAnyOf(Set.of(quota(local)))).isEqualTo(overrides);
    }

    private static Quota quota(String entity) {
        Map<String, String> entries = new HashMap<>();
        for (String entry : entity.split(" ", -1)) {
            String[] parts = entry.split("=", -1);
            entries.put(parts[0], parts[1].isEmpty() ? null : parts[1]);
        }
        return new Quota(new ClientQuotaEntity(entries), "producer_byte_rate");
    }
}
