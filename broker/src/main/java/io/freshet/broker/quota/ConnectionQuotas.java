// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.quota;

import io.freshet.broker.config.PeerListener;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.ConnectionLimits;
import io.freshet.protocol.ConnectionLimits.Rates;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.image.ClientQuotasImage;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.QuotaConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many connections clients may have and how fast they may make new ones, by this broker's configuration and the cluster's quotas of
 * addresses.
 *
 * @param ofAddresses {@code max.connections.per.ip.overrides}
 * @param ofListeners {@code max.connections} of listeners that have their own
 * @param ratesOfListeners their {@code max.connection.creation.rate}
 * @param peers the listener for other brokers
 * @param live the configuration as it was changed last
 */
public record ConnectionQuotas(
        Map<InetAddress, Integer> ofAddresses,
        Map<String, Integer> ofListeners,
        Map<String, Double> ratesOfListeners,
        String peers,
        AbstractConfig live) {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionQuotas.class);

    /** @throws FreshetException INVALID if an address is none */
    public static ConnectionQuotas of(
            AbstractConfig file, List<Endpoint> listeners, PeerListener peers, AbstractConfig live) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Double> rates = new HashMap<>();
        for (Endpoint listener : listeners) {
            String prefix = new ListenerName(listener.listener()).configPrefix();
            Map<String, Object> values = file.valuesWithPrefixOverride(prefix);
            if (file.originals().containsKey(prefix + SocketServerConfigs.MAX_CONNECTIONS_CONFIG)
                    && values.get(SocketServerConfigs.MAX_CONNECTIONS_CONFIG) instanceof Integer count) {
                counts.put(listener.listener(), count);
            }
            if (file.originals().containsKey(prefix + SocketServerConfigs.MAX_CONNECTION_CREATION_RATE_CONFIG)
                    && values.get(SocketServerConfigs.MAX_CONNECTION_CREATION_RATE_CONFIG) instanceof Integer rate) {
                rates.put(listener.listener(), rate.doubleValue());
            }
        }
        return new ConnectionQuotas(
                overrides(file.getString(SocketServerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES_CONFIG)),
                counts,
                rates,
                peers.name(),
                live);
    }

    /** Names and addresses, each with a number behind its last colon. */
    private static Map<InetAddress, Integer> overrides(String text) {
        Map<InetAddress, Integer> overrides = new HashMap<>();
        for (String entry : text.split(",")) {
            if (entry.isBlank()) {
                continue;
            }
            int colon = entry.lastIndexOf(':');
            try {
                overrides.put(
                        InetAddress.getByName(entry.substring(0, colon).strip()),
                        Integer.parseInt(entry.substring(colon + 1).strip()));
            } catch (UnknownHostException | IndexOutOfBoundsException | NumberFormatException e) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        SocketServerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES_CONFIG + " contains the invalid entry '"
                                + entry.strip()
                                + "'. Expected a resolvable address and a connection count, such as"
                                + " 10.0.0.7:100.",
                        e);
            }
        }
        return overrides;
    }

    /** Passes the limits to {@code server} now and whenever they may have changed. */
    public void follow(MetadataNode metadata, Consumer<ConnectionLimits> server) {
        metadata.addListener((delta, image) -> {
            if (delta.configsDelta() != null
                    || delta.clientQuotasDelta() != null
                    || delta.image().isEmpty()) {
                server.accept(limits(image.clientQuotas()));
            }
        });
    }

    private ConnectionLimits limits(ClientQuotasImage quotas) {
        double perAddress = Rates.UNLIMITED;
        Map<InetAddress, Double> ratesOfAddresses = new HashMap<>();
        for (var quota : quotas.entities().entrySet()) {
            Map<String, String> entity = quota.getKey().entries();
            Double rate = quota.getValue().quotas().get(QuotaConfig.IP_CONNECTION_RATE_OVERRIDE_CONFIG);
            if (rate == null || !entity.containsKey(ClientQuotaEntity.IP)) {
                continue;
            }
            String address = entity.get(ClientQuotaEntity.IP);
            if (address == null) {
                perAddress = rate;
            } else {
                put(ratesOfAddresses, address, rate);
            }
        }
        int rate = live.getInt(SocketServerConfigs.MAX_CONNECTION_CREATION_RATE_CONFIG);
        return new ConnectionLimits(
                live.getInt(SocketServerConfigs.MAX_CONNECTIONS_CONFIG),
                live.getInt(SocketServerConfigs.MAX_CONNECTIONS_PER_IP_CONFIG),
                ofAddresses,
                ofListeners,
                new Rates(
                        rate == Integer.MAX_VALUE ? Rates.UNLIMITED : rate,
                        peers,
                        ratesOfListeners,
                        perAddress,
                        ratesOfAddresses));
    }

    /** Names are not looked up: the metadata thread must not wait for a name server. */
    private static void put(Map<InetAddress, Double> rates, String address, double rate) {
        boolean isNumeric = address.indexOf(':') >= 0 || address.matches("[0-9.]+");
        try {
            if (isNumeric) {
                rates.put(InetAddress.getByName(address), rate);
                return;
            }
        } catch (UnknownHostException e) {
            LOG.debug("{} is not a valid address", address, e);
        }
        LOG.warn("The connection rate quota for {} has no effect. Set it for the client's IP address.", address);
    }
}
