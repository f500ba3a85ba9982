// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.state;

import io.freshet.common.registry.RegistryStore.Entry;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;

/**
 * The keys of layout 1, a stored format; {@code registry/README.md} lists their values. A key is a word and its parts, each followed by a
 * tab, which no name contains. So the key of the first parts is a prefix for scans.
 */
final class Keys {
    static final String LAYOUT = "layout";
    static final String CONTEXT = "context";
    static final String MAX_ID = "max-id";
    static final String ID = "id";
    static final String SCHEMA = "schema";
    static final String IDENTITY = "identity1";
    static final String GUID = "guid";
    static final String GUID_ID = "guid-id";
    static final String REFERRER = "referrer";
    static final String SUBJECT = "subject";
    static final String VERSION = "version";
    static final String NORMALIZED = "normalized1";
    static final String USE = "use";
    static final String CONFIG = "config";
    static final String MODE = "mode";
    static final String ALIAS = "alias";

    private Keys() {}

    /** A subject and an ID are two parts each, the first being the context. Numbers have ten digits, so that they sort. */
    static String of(String kind, Object... parts) {
        StringBuilder key = new StringBuilder(kind).append('\t');
        for (Object part : parts) {
            if (part instanceof Subject subject) {
                key.append(subject.context()).append('\t').append(subject.name());
            } else if (part instanceof SchemaId id) {
                key.append(id.context()).append('\t').append(digits(id.number()));
            } else {
                key.append(part instanceof Integer number ? digits(number) : part);
            }
            key.append('\t');
        }
        return key.toString();
    }

    /** Converts a version to the number in its key, and back. Scans only go forward, and must find the newest version first. */
    static int descending(int number) {
        return Integer.MAX_VALUE - number;
    }

    /** The part that is {@code index} places from the end, where 1 is the last. */
    static String fromEnd(Entry entry, int index) {
        String[] parts = entry.key().split("\t", -1);
        return parts[parts.length - 1 - index];
    }

    static int lastNumber(Entry entry) {
        return Integer.parseInt(fromEnd(entry, 1));
    }

    static SchemaId lastId(Entry entry) {
        return new SchemaId(fromEnd(entry, 2), lastNumber(entry));
    }

    static Subject lastSubject(Entry entry) {
        return new Subject(fromEnd(entry, 2), fromEnd(entry, 1));
    }

    private static String digits(int number) {
        String digits = Integer.toString(number);
        return "0".repeat(10 - digits.length()) + digits;
    }
}
