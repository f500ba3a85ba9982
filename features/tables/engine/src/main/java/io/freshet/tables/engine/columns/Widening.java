// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.List;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.DecimalType;
import org.jspecify.annotations.Nullable;

/** The type that a primitive column takes to hold values of another type too. Whether a value fits is decided when it is filled in. */
final class Widening {
    static final int MAX_DECIMAL_DIGITS = 38;

    /** Inferred for integers beyond 64 bits. */
    static final Type LARGE_INTEGER = DecimalType.of(MAX_DECIMAL_DIGITS, 0);

    /** Each holds the values of those before it. A date is its midnight, and a time without a zone is in UTC. */
    private static final List<Type> TIMES =
            List.of(Types.DateType.get(), Types.TimestampType.withoutZone(), Types.TimestampType.withZone());

    private Widening() {}

    /** For a column of the table, which Iceberg can change in few ways. Null if it cannot hold such values. */
    static @Nullable Type ofExisting(Type have, Type want) {
        TypeID from = have.typeId();
        TypeID to = want.typeId();
        if (isInteger(from) && isInteger(to)) {
            return Types.LongType.get();
        }
        if (isFloatingPoint(from) && isFloatingPoint(to)) {
            return Types.DoubleType.get();
        }
        if (have instanceof DecimalType first && (to == TypeID.DECIMAL || isInteger(to))) {
            return decimal(first, asDecimal(want), first.scale());
        }
        boolean isTime = from == TypeID.DATE || from == TypeID.TIME || from == TypeID.TIMESTAMP;
        boolean isConverted =
                isNumeric(to) ? isNumeric(from) || isTime : to == TypeID.STRING && (isTime || from == TypeID.UUID);
        return isConverted ? have : null;
    }

    /** For a column that the table does not have yet. */
    static @Nullable Type ofNew(Type have, Type want) {
        TypeID from = have.typeId();
        TypeID to = want.typeId();
        if ((isInteger(from) || have.equals(LARGE_INTEGER)) && isFloatingPoint(to)) {
            return Types.DoubleType.get();
        }
        if (isInteger(from) && to == TypeID.DECIMAL) {
            return want;
        }
        if (have instanceof DecimalType first && want instanceof DecimalType second) {
            int room = MAX_DECIMAL_DIGITS - (first.precision() - first.scale());
            return decimal(first, second, Math.min(room, Math.max(first.scale(), second.scale())));
        }
        return ofExisting(have, want);
    }

    /** The type that holds all values of two schemas, even if only a rewrite can give it to a column. Null if either is nested. */
    static @Nullable Type ofBoth(Type have, Type want) {
        TypeID from = have.typeId();
        TypeID to = want.typeId();
        if (have.isNestedType() || want.isNestedType()) {
            return null;
        }
        if (TIMES.contains(have) && TIMES.contains(want)) {
            return TIMES.get(Math.max(TIMES.indexOf(have), TIMES.indexOf(want)));
        }
        if (!isNumeric(from) || !isNumeric(to)) {
            return Types.StringType.get();
        }
        if (isFloatingPoint(to)) {
            return Types.DoubleType.get();
        }
        if (isFloatingPoint(from) || isInteger(to)) {
            return ofExisting(have, want);
        }
        DecimalType first = asDecimal(have);
        DecimalType second = asDecimal(want);
        return decimal(first, second, Math.max(first.scale(), second.scale()));
    }

    private static DecimalType asDecimal(Type type) {
        return type instanceof DecimalType decimal
                ? decimal
                : DecimalType.of(type.typeId() == TypeID.INTEGER ? 10 : 19, 0);
    }

    private static Type decimal(DecimalType have, DecimalType want, int scale) {
        int digits = Math.max(have.precision() - have.scale(), want.precision() - want.scale()) + scale;
        return DecimalType.of(Math.min(digits, MAX_DECIMAL_DIGITS), scale);
    }

    static boolean isNumeric(TypeID type) {
        return isInteger(type) || isFloatingPoint(type) || type == TypeID.DECIMAL;
    }

    private static boolean isInteger(TypeID type) {
        return type == TypeID.INTEGER || type == TypeID.LONG;
    }

    private static boolean isFloatingPoint(TypeID type) {
        return type == TypeID.FLOAT || type == TypeID.DOUBLE;
    }
}
