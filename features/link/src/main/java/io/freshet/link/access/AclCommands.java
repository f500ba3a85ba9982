// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.access;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.utils.internals.SecurityUtils;

/** Formats ACLs as commands for an operator to run. */
public final class AclCommands {
    private static final String TOOL = "kafka-acls.sh --bootstrap-server HOST:PORT --command-config FILE ";

    private AclCommands() {}

    /**
     * Sorted. ACLs that differ only in their resource share a command.
     *
     * @param action {@code --add} or {@code --remove}
     */
    public static List<String> of(String action, Collection<AclBinding> acls) {
        return of(action, acls, false);
    }

    /** The same for a {@link Fence} of these topics, by principal. One command has a DENY and its marker. */
    public static List<String> ofFence(String action, Map<String, Set<String>> topics) {
        return of(
                action,
                topics.entrySet().stream()
                        .flatMap(writer -> writer.getValue().stream().map(topic -> Fence.deny(writer.getKey(), topic)))
                        .toList(),
                true);
    }

    private static List<String> of(String action, Collection<AclBinding> acls, boolean isFence) {
        Map<String, Set<String>> resources = new TreeMap<>();
        for (AclBinding acl : acls) {
            AccessControlEntry entry = acl.entry();
            ResourcePattern pattern = acl.pattern();
            String type = option(entry.permissionType());
            String command = TOOL + action + type + "-principal " + quoted(entry.principal())
                    + (isFence ? type + "-principal " + quoted(Fence.MARKER + entry.principal()) : "")
                    + (entry.host().equals("*") ? "" : type + "-host " + quoted(entry.host()))
                    + " --operation " + SecurityUtils.operationName(entry.operation())
                    + (pattern.patternType() == PatternType.PREFIXED ? " --resource-pattern-type prefixed" : "");
            resources
                    .computeIfAbsent(command, key -> new TreeSet<>())
                    .add(option(pattern.resourceType()) + " " + quoted(pattern.name()));
        }
        return resources.entrySet().stream()
                .map(entry -> entry.getKey() + String.join("", entry.getValue()))
                .toList();
    }

    private static String option(Enum<?> value) {
        return " --" + value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The source's administrators choose the names, and the operator pastes them into a shell. */
    private static String quoted(String name) {
        return name.matches("[\\w:.-]+")
                ? name
                : "'" + name.replaceAll("\\p{Cntrl}", "?").replace("'", "'\\''") + "'";
    }
}
