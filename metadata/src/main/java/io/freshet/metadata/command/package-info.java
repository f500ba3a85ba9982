// SPDX-License-Identifier: Apache-2.0
/**
 * The commands that a node may send to the quorum's leader: their numbers and how they are encoded. What each does is decided in
 * {@code control}, how it travels in {@code remote}.
 *
 * <p>A new command takes a {@code CommandType} constant here, with a number that was never used, in one of the {@code
 * …CommandTypes} files and its list {@code ALL} (say there whether it is repeatable, not logged, or worth nothing when late);
 * a rule in {@code ActiveController}; and a sample in {@code CommandSamples} of the tests, which then check its encoding.
 * Callers use {@code ClusterController.submit}, or a method of that interface where it helps them. Numbers stand in
 * docs/reference/formats.md. A changed body is a new version of the type ({@code atVersion}): the codec asks writer or reader for {@code
 * version()} and must still write and read the older ones, as a sender falls back to what the receiver knows.
 */
@NullMarked
package io.freshet.metadata.command;

import org.jspecify.annotations.NullMarked;
