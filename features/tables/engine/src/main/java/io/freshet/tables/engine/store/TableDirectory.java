// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import java.util.regex.Pattern;

/**
 * A directory in a store, compared by whole path segments and regardless of how its scheme and slashes are spelled.
 *
 * @param prefix the normalized location, which ends with a slash
 */
public record TableDirectory(String prefix) {
    private static final Pattern FILE_SCHEME = Pattern.compile("^file:", Pattern.CASE_INSENSITIVE);
    private static final Pattern S3_SCHEME = Pattern.compile("^s3[an]?:", Pattern.CASE_INSENSITIVE);
    private static final Pattern SLASHES = Pattern.compile("/{2,}");

    /** A segment that some file system or HTTP client resolves as {@code .} or {@code ..}. */
    private static final Pattern DOT_SEGMENT =
            Pattern.compile("(^|[/\\\\])(\\.|%2e){1,2}($|[/\\\\?#]|%2f|%5c)", Pattern.CASE_INSENSITIVE);

    public static TableDirectory of(String location) {
        return new TableDirectory(normalize(location + "/"));
    }

    /** The directory of the table that a metadata file belongs to. */
    public static TableDirectory ofMetadataFile(String location) {
        return of(location.replaceFirst("(/metadata)?/[^/]*$", ""));
    }

    public static String normalize(String location) {
        String path = FILE_SCHEME.matcher(location).replaceFirst("");
        return SLASHES.matcher(S3_SCHEME.matcher(path).replaceFirst("s3:")).replaceAll("/");
    }

    /** Whether the location has a relative segment, so that its prefix does not show where it leads. */
    public static boolean hasDotSegment(String location) {
        return DOT_SEGMENT.matcher(location).find();
    }

    /** Whether {@code location} is this directory or below it. */
    public boolean contains(String location) {
        return !hasDotSegment(location) && normalize(location + "/").startsWith(prefix);
    }

    /** Whether {@code other} is this directory or below it. */
    public boolean contains(TableDirectory other) {
        return other.prefix.startsWith(prefix);
    }

    public boolean overlaps(TableDirectory other) {
        return contains(other) || other.contains(this);
    }
}
