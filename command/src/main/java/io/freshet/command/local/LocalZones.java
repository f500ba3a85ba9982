// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.local;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The zones of a local cluster. Its nodes are assigned to them in turn. */
public record LocalZones(List<String> names) {
    public static final LocalZones NONE = new LocalZones(List.of());

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    /** Reads the value of {@code --zones}; INVALID unless it is a list of different names. */
    public static LocalZones parse(String list) {
        List<String> names = new ArrayList<>();
        for (String item : list.split(",", -1)) {
            String name = item.strip();
            if (!NAME.matcher(name).matches()) {
                throw invalid("'" + name + "' is not a zone name. Use up to 63 letters, digits, dots, underscores and"
                        + " hyphens, and separate the names with commas, as in a,b,c");
            }
            if (name.equalsIgnoreCase("unknown")) {
                throw invalid("metrics use the name unknown for clients without a zone. Choose another name");
            }
            if (names.stream().anyMatch(name::equalsIgnoreCase)) {
                throw invalid(name + " is listed twice. List each zone once; brokers are assigned to them in turn");
            }
            names.add(name);
        }
        return new LocalZones(List.copyOf(names));
    }

    private static FreshetException invalid(String reason) {
        return new FreshetException(ErrorKind.INVALID, "Invalid --zones: " + reason);
    }

    void requireBrokers(int brokers) {
        if (brokers < names.size()) {
            throw invalid(names.size() + " zones need at least " + names.size() + " brokers, but --brokers is "
                    + brokers + ". Add brokers or list fewer zones");
        }
    }

    /** Empty if there are no zones. */
    String of(int nodeId) {
        return names.isEmpty() ? "" : names.get((nodeId - 1) % names.size());
    }

    /** The commands of a client in each zone. */
    public List<String> instructions(String bootstrap) {
        List<String> lines = new ArrayList<>();
        lines.add("bin/kafka-topics.sh --bootstrap-server " + bootstrap + " --create --topic hello --partitions 6");
        for (String zone : names) {
            String options = " --bootstrap-server " + bootstrap
                    + " --topic hello --command-property client.id=freshet_az=" + zone;
            lines.add("# Clients in zone " + zone);
            lines.add("bin/kafka-console-producer.sh" + options);
            lines.add("bin/kafka-console-consumer.sh" + options + " --from-beginning");
        }
        return lines;
    }
}
