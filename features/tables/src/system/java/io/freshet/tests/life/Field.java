// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A field that records can have.
 *
 * @param path as in settings, where the element of a list or map has the path of its parent
 * @param children the fields of a struct, or the one element of a list or map
 */
record Field(String path, Kind kind, List<Field> children) {
    /** A struct with more fields than a table can have columns. They have two kinds, or it would be a map. */
    static final String WIDE = "wide";

    static final Field ROOT = struct(
            "",
            of("id", Kind.LONG),
            of("user", Kind.STRING),
            of("shard", Kind.LONG),
            of("at", Kind.LONG),
            of("price", Kind.LONG),
            of("quantity", Kind.INT),
            of("title", Kind.STRING),
            of("email", Kind.STRING),
            of("active", Kind.BOOLEAN),
            of("payload", Kind.ANY),
            of("coupon", Kind.STRING),
            of("weight", Kind.LONG),
            struct(
                    "customer",
                    of("customer.name", Kind.STRING),
                    of("customer.phone", Kind.STRING),
                    of("customer.score", Kind.LONG),
                    struct(
                            "customer.address",
                            of("customer.address.name", Kind.STRING),
                            of("customer.address.floor", Kind.INT))),
            new Field("tags", Kind.LIST, List.of(of("tags", Kind.STRING))),
            new Field("readings", Kind.LIST, List.of(of("readings", Kind.LONG))),
            new Field(
                    "items",
                    Kind.LIST,
                    List.of(struct(
                            "items",
                            of("items.name", Kind.STRING),
                            of("items.price", Kind.LONG),
                            of("items.gift", Kind.BOOLEAN)))),
            new Field("cart", Kind.MAP, List.of(of("cart", Kind.LONG))),
            struct(
                    WIDE,
                    IntStream.range(0, 1_010)
                            .mapToObj(n -> of(WIDE + ".field" + n, n % 2 == 0 ? Kind.BOOLEAN : Kind.STRING))
                            .toArray(Field[]::new)));

    enum Kind {
        INT,
        LONG,
        STRING,
        BOOLEAN,
        STRUCT,
        LIST,
        MAP,
        /** JSON of varying kinds, which needs a declaration. */
        ANY
    }

    private static Field of(String path, Kind kind) {
        return new Field(path, kind, List.of());
    }

    private static Field struct(String path, Field... children) {
        return new Field(path, Kind.STRUCT, List.of(children));
    }

    String name() {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    Field element() {
        return children.getFirst();
    }

    Optional<Field> child(String name) {
        return children.stream().filter(child -> child.name().equals(name)).findFirst();
    }

    /** This field and all below it. */
    Stream<Field> all() {
        return Stream.concat(Stream.of(this), children.stream().flatMap(Field::all));
    }
}
