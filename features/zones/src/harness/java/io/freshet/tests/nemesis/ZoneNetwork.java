// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import static io.freshet.tests.nemesis.PrivateNetwork.sh;

import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.kit.cluster.NodeNetwork;
import java.io.IOException;
import java.util.List;

/**
 * Three availability zones, numbered from 1, as network namespaces with one address and one node each. Every pair of zones has its own
 * link, and every zone has one to this process, where the store is. Create it only in a process that {@link Namespaces} runs.
 */
public final class ZoneNetwork implements NodeNetwork {
    public static final int ZONES = 3;
    public static final String STORE_HOST = address(0);

    private ZoneNetwork() {}

    public static ZoneNetwork create() throws IOException, InterruptedException {
        if (!Enclosed.isEnclosed()) {
            throw new IllegalStateException("This would change the machine's network; start the process with Enclosed");
        }
        sh("mkdir -p /run/netns && mount -t tmpfs none /run/netns && ip link set lo up");
        sh("ip addr add %s/32 dev lo".formatted(STORE_HOST));
        for (int zone = 1; zone <= ZONES; zone++) {
            sh("ip netns add z%1$d && ip -n z%1$d link set lo up && ip -n z%1$d addr add %2$s/32 dev lo"
                    .formatted(zone, address(zone)));
            for (int other = 0; other < zone; other++) {
                sh("%s link add to%d type veth peer name to%d netns z%2$d".formatted(ip(other), zone, other));
                route(zone, other);
                route(other, zone);
            }
        }
        return new ZoneNetwork();
    }

    private static void route(int from, int to) throws IOException, InterruptedException {
        sh("%1$s link set to%2$d up && %1$s route add %3$s/32 dev to%2$d src %4$s"
                .formatted(ip(from), to, address(to), address(from)));
    }

    private static String ip(int zone) {
        return zone == 0 ? "ip" : "ip -n z" + zone;
    }

    /** The address of a zone's node and clients. */
    public static String address(int zone) {
        return "10.78." + zone + ".1";
    }

    @Override
    public LocalClusterNode.Hosts hosts(int node) {
        return new LocalClusterNode.Hosts(address(node), address(node));
    }

    @Override
    public List<String> launcher(int node) {
        return List.of("nsenter", "--net=/run/netns/z" + node);
    }

    /** The kernel's count of all bytes that were sent between zones so far, including Ethernet, IP and TCP headers. */
    public long crossedBytes() throws IOException, InterruptedException {
        long bytes = 0;
        for (int zone = 1; zone <= ZONES; zone++) {
            bytes += sh(String.join(" ", launcher(zone)) + " cat /proc/net/dev")
                    .lines()
                    .map(line -> line.strip().split("[: ]+"))
                    .filter(fields -> fields[0].matches("to[1-9]"))
                    .mapToLong(fields -> Long.parseLong(fields[1])) // received
                    .sum();
        }
        return bytes;
    }
}
