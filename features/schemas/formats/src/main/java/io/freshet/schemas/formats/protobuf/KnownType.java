// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.Type;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;

/** The messages of Google and Confluent that stand for one value. */
public enum KnownType {
    /** Any other message. */
    NONE,
    TIMESTAMP,
    /** A message around one value, which distinguishes null from 0. */
    WRAPPER,
    /** Struct, Value and ListValue. */
    JSON,
    DATE,
    TIME_OF_DAY,
    DECIMAL;

    /** Characters or bytes. Converting a number between text and binary takes more than linear time. */
    private static final int MAX_DECIMAL_LENGTH = 4096;

    /** A schema can bring its own copy of a known file, so the fields are checked as well as the name. */
    public static KnownType of(Descriptor type) {
        return switch (type.getFullName()) {
            case "google.protobuf.Timestamp" -> TIMESTAMP.ifFields(type, Type.INT64, Type.INT32);
            case "google.protobuf.Struct", "google.protobuf.Value", "google.protobuf.ListValue" ->
                type.isPlaceholder() ? NONE : JSON;
            case "google.type.Date" -> DATE.ifFields(type, Type.INT32, Type.INT32, Type.INT32);
            case "google.type.TimeOfDay" -> TIME_OF_DAY.ifFields(type, Type.INT32, Type.INT32, Type.INT32, Type.INT32);
            case "google.type.Decimal" -> DECIMAL.ifFields(type, Type.STRING);
            case "confluent.type.Decimal" -> DECIMAL.ifFields(type, Type.BYTES, Type.UINT32, Type.INT32);
            default -> isWrapper(type) ? WRAPPER : NONE;
        };
    }

    private static boolean isWrapper(Descriptor type) {
        if (!type.getFile().getName().equals("google/protobuf/wrappers.proto")) {
            return false;
        }
        FieldDescriptor value = type.findFieldByNumber(1);
        return value != null
                && value.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                && WRAPPER.ifFields(type, value.getType()) == WRAPPER;
    }

    private KnownType ifFields(Descriptor type, Type... types) {
        for (int i = 0; i < types.length; i++) {
            FieldDescriptor field = type.findFieldByNumber(i + 1);
            if (field == null || field.isRepeated() || field.getType() != types[i]) {
                return NONE;
            }
        }
        return type.getFields().size() == types.length ? this : NONE;
    }

    /** The value of the field with this number. */
    public static Object field(Message message, int number) {
        return message.getField(message.getDescriptorForType().findFieldByNumber(number));
    }

    /** A LocalDate, or a String such as {@code 2026-03-00} for a partial or invalid date. */
    public static Object date(Message message) {
        int year = (Integer) field(message, 1);
        int month = (Integer) field(message, 2);
        int day = (Integer) field(message, 3);
        boolean isValid = year >= 1 && year <= 9999 && month >= 1 && month <= 12 && day >= 1;
        return isValid && day <= LocalDate.of(year, month, 1).lengthOfMonth()
                ? LocalDate.of(year, month, day)
                : String.format(Locale.ROOT, "%04d-%02d-%02d", year, month, day);
    }

    /** ISO 8601 text, also for the end of the day and leap seconds. */
    public static String timeOfDay(Message message) {
        int hours = (Integer) field(message, 1);
        int minutes = (Integer) field(message, 2);
        int seconds = (Integer) field(message, 3);
        int nanos = (Integer) field(message, 4);
        try {
            return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.of(hours, minutes, seconds, nanos));
        } catch (DateTimeException e) {
            return String.format(Locale.ROOT, "%02d:%02d:%02d", hours, minutes, seconds)
                    + (nanos == 0 ? "" : String.format(Locale.ROOT, nanos > 999_999_999 ? "+%dns" : ".%09d", nanos));
        }
    }

    /** A BigDecimal, or a String if the value is not a number or is too long. */
    public static Object decimal(Message message) {
        Object value = field(message, 1);
        if (value instanceof ByteString unscaled) {
            int scale = (Integer) field(message, 3);
            if (unscaled.size() > MAX_DECIMAL_LENGTH) {
                return "0x" + HexFormat.of().formatHex(unscaled.toByteArray()) + "E" + -(long) scale;
            }
            return new BigDecimal(unscaled.isEmpty() ? BigInteger.ZERO : new BigInteger(unscaled.toByteArray()), scale);
        }
        String text = (String) value;
        try {
            return text.length() > MAX_DECIMAL_LENGTH ? text : text.isEmpty() ? BigDecimal.ZERO : new BigDecimal(text);
        } catch (NumberFormatException e) {
            return text;
        }
    }
}
