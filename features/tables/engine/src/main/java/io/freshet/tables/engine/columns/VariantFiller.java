// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.DateTimeUtil;
import org.apache.iceberg.variants.ShreddedObject;
import org.apache.iceberg.variants.ValueArray;
import org.apache.iceberg.variants.Variant;
import org.apache.iceberg.variants.VariantMetadata;
import org.apache.iceberg.variants.VariantValue;
import org.apache.iceberg.variants.Variants;
import org.jspecify.annotations.Nullable;

/**
 * Fills a variant column with any value. It does not use variant's types for times of day and nanoseconds, which Spark cannot read. Used by
 * one thread.
 */
final class VariantFiller extends Filler {
    private final String path;
    private final ColumnRules rules;
    private final TimeFiller dates;
    private final TimeFiller instants;
    private final TimeFiller localTimes;

    /** Of the current value, which is traversed twice. */
    private final Map<EmbeddedJson, @Nullable Object> parsed = new HashMap<>();

    /** The keys of the previous value, and their dictionary. The next value usually has the same ones. */
    private Set<String> keys = Set.of();

    private VariantMetadata dictionary = Variants.emptyMetadata();

    VariantFiller(String path, ColumnRules rules) {
        this.path = path;
        this.rules = rules;
        dates = new TimeFiller(Types.DateType.get(), path, null, TimeFiller.SQL_YEARS);
        instants = new TimeFiller(Types.TimestampType.withZone(), path, null, TimeFiller.SQL_YEARS);
        localTimes = new TimeFiller(Types.TimestampType.withoutZone(), path, null, TimeFiller.SQL_YEARS);
    }

    @Override
    @Nullable
    Object fillEmbedded(EmbeddedJson value, ExactValues exact) {
        return fill(parse(value), exact);
    }

    private @Nullable Object parse(EmbeddedJson json) {
        Text.requireWhole(json.text(), path);
        return json.parse();
    }

    /** The result is serialized, because it then takes a fraction of the heap. */
    @Override
    Variant fillPresent(Object value, ExactValues exact) {
        parsed.clear();
        useKeysOf(value);
        VariantValue tree = convert(value, exact);
        ByteBuffer bytes = ByteBuffer.allocate(tree.sizeInBytes()).order(ByteOrder.LITTLE_ENDIAN);
        tree.writeTo(bytes, 0);
        return Variant.of(dictionary, VariantValue.from(dictionary, bytes));
    }

    private void useKeysOf(Object value) {
        Set<String> found = HashSet.newHashSet(keys.size());
        addKeys(value, found);
        if (!found.equals(keys)) {
            found.forEach(key -> Text.requireWhole(key, path));
            dictionary = Variants.metadata(new TreeSet<>(found)); // Iceberg searches an unsorted one linearly
            keys = found;
        }
    }

    private void addKeys(@Nullable Object value, Set<String> found) {
        if (value instanceof InexactValue inexact) {
            addKeys(inexact.nearest(), found);
        } else if (value instanceof EmbeddedJson json) {
            parsed.put(json, parse(json));
            addKeys(parsed.get(json), found);
        } else if (value instanceof UnionBranch branch) {
            addKeys(branch.value(), found);
        } else if (value instanceof Map<?, ?> fields) {
            fields.forEach((key, field) -> {
                found.add(name(fields, key));
                addKeys(field, found);
            });
        } else if (value instanceof List<?> elements) {
            elements.forEach(element -> addKeys(element, found));
        }
    }

    private String name(Map<?, ?> fields, Object key) {
        return key instanceof String name && !(fields instanceof MapEntries)
                ? rules.nameOf(name)
                : JsonText.ofScalar(key);
    }

    private VariantValue convert(@Nullable Object value, ExactValues exact) {
        return switch (value) {
            case null -> Variants.ofNull();
            case String text -> string(text, exact);
            case Boolean flag -> Variants.of(flag.booleanValue());
            case Number number -> VariantNumbers.of(number, exact);
            case EmbeddedJson json -> convert(parsed.get(json), exact);
            case UnionBranch branch -> convert(branch.value(), exact);
            case Map<?, ?> fields -> object(fields, exact);
            case List<?> elements -> array(elements, exact);
            case ByteBuffer bytes -> Variants.of(bytes);
            case UUID id -> Variants.ofUUID(id);
            case LocalDate date ->
                Variants.ofDate(DateTimeUtil.daysFromDate((LocalDate) dates.fillPresent(date, exact)));
            case OffsetDateTime time ->
                Variants.ofTimestamptz(
                        DateTimeUtil.microsFromTimestamptz((OffsetDateTime) instants.fillPresent(time, exact)));
            case LocalDateTime time ->
                Variants.ofTimestampntz(
                        DateTimeUtil.microsFromTimestamp((LocalDateTime) localTimes.fillPresent(time, exact)));
            case InexactValue inexact -> {
                VariantValue nearest = convert(inexact.nearest(), exact);
                exact.add(inexact.exact());
                yield nearest;
            }
            default -> Variants.of(JsonText.ofScalar(value));
        };
    }

    private static VariantValue string(String text, ExactValues exact) {
        if (Text.isWhole(text)) {
            return Variants.of(text);
        }
        exact.add(ExactValues.json(text));
        return Variants.of(Text.nearest(text));
    }

    private VariantValue object(Map<?, ?> fields, ExactValues exact) {
        ShreddedObject object = Variants.object(dictionary);
        fields.forEach((key, field) -> {
            int before = exact.size();
            String name = name(fields, key);
            object.put(name, convert(field, exact));
            if (exact.size() > before) {
                exact.nest(before, ExactValues.field(name));
            }
        });
        return object;
    }

    private VariantValue array(List<?> elements, ExactValues exact) {
        ValueArray array = Variants.array();
        for (Object element : elements) {
            int before = exact.size();
            array.add(convert(element, exact));
            if (exact.size() > before) {
                exact.nest(before, "[" + (array.numElements() - 1) + "]");
            }
        }
        return array;
    }
}
