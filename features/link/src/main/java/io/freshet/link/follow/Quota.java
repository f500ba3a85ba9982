// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** One limit of a quota entity, in whose entries null stands for the default. */
record Quota(ClientQuotaEntity entity, String key) {
    /** False for the default user with a client ID too, which would replace the default limit of any user who picks that ID. */
    boolean isNamed() {
        Map<String, String> entries = entity.entries();
        return entries.get(entries.containsKey(USER) ? USER : CLIENT_ID) != null;
    }

    /** Whether this takes precedence over one of {@code others} that limits the same user. */
    boolean overridesAnyOf(Set<Quota> others) {
        String user = entity.entries().get(USER);
        if (user == null || !entity.entries().containsKey(CLIENT_ID)) {
            return false;
        }
        Map<String, String> ofUser = Map.of(USER, user);
        Map<String, String> ofEachClient = new HashMap<>(ofUser);
        ofEachClient.put(CLIENT_ID, null);
        return others.contains(new Quota(new ClientQuotaEntity(ofUser), key))
                || (entity.entries().get(CLIENT_ID) != null
                        && others.contains(new Quota(new ClientQuotaEntity(ofEachClient), key)));
    }
}
