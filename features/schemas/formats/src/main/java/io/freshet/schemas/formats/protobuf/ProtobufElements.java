// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Runs Wire's parser. It compares each top-level declaration with all earlier ones, so it gets a large file in sections. */
final class ProtobufElements {
    private ProtobufElements() {}

    /** Throws the unchecked exceptions of the parser. */
    static ProtoFileElement parse(String name, ProtobufTokens tokens) {
        Location location = Location.get(name);
        String text = tokens.prepared();
        List<ProtoFileElement> sections = new ArrayList<>();
        String header = "";
        String packageName = null;
        int start = 0;
        for (int end : tokens.sectionEnds()) {
            ProtoFileElement section = section(location, header, text, start, end);
            sections.add(section);
            header = section.getSyntax() == Syntax.PROTO_3 ? "syntax = 'proto3';" : "";
            packageName = section.getPackageName() == null ? packageName : section.getPackageName();
            start = end;
        }
        return new ProtoFileElement(
                location,
                packageName,
                sections.get(0).getSyntax(),
                all(sections, ProtoFileElement::getImports),
                all(sections, ProtoFileElement::getPublicImports),
                all(sections, ProtoFileElement::getWeakImports),
                all(sections, ProtoFileElement::getTypes),
                all(sections, ProtoFileElement::getServices),
                all(sections, ProtoFileElement::getExtendDeclarations),
                all(sections, ProtoFileElement::getOptions));
    }

    private static ProtoFileElement section(Location location, String header, String text, int start, int end) {
        try {
            return ProtoParser.Companion.parse(location, header + text.substring(start, end));
        } catch (IllegalStateException e) {
            // Fails again, with the line and the column in the whole file.
            String before = text.substring(0, start).replaceAll("[^\\n]", " ");
            before = before.replaceFirst("^ {0," + header.length() + "}", "");
            return ProtoParser.Companion.parse(location, header + before + text.substring(start, end));
        }
    }

    private static <T> List<T> all(List<ProtoFileElement> sections, Function<ProtoFileElement, List<T>> part) {
        return sections.stream()
                .flatMap(section -> part.apply(section).stream())
                .toList();
    }
}
