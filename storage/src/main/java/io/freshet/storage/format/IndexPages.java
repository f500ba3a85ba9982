// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.format;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The directory of an object of version 3 (storage/design/formats.md). Each page has the trailers and index entries of consecutive
 * streams, so that a reader needs only the page of its stream. Immutable. All damage gives CORRUPT.
 */
public final class IndexPages {
    static final int ENTRY_BYTES = 28;

    /** One directory entry. Its position and first block follow from the entries before it. */
    public record Page(
            long position,
            int firstBlock,
            long firstStreamId,
            int trailerBytes,
            int segmentCount,
            int blockCount,
            int trailersCrc,
            int indexCrc) {
        /** The trailers and the index of an object without pages have the layout of one page. */
        static Page whole(ObjectFooter footer) {
            return new Page(
                    footer.trailersPosition(),
                    0,
                    Long.MIN_VALUE,
                    (int) (footer.indexPosition() - footer.trailersPosition()),
                    footer.segmentCount(),
                    footer.blockCount(),
                    footer.trailersCrc(),
                    footer.indexCrc());
        }

        public long sizeBytes() {
            return trailerBytes + (long) blockCount * ObjectFormat.INDEX_ENTRY_BYTES;
        }

        /** The page's bytes within the last bytes of its object. */
        public ByteBuffer in(ObjectFooter footer, ByteBuffer tail) {
            return tail.slice(tail.limit() - (int) (footer.objectSizeBytes() - position), (int) sizeBytes());
        }

        void put(ByteBuffer target) {
            target.putLong(firstStreamId)
                    .putInt(trailerBytes)
                    .putInt(segmentCount)
                    .putInt(blockCount)
                    .putInt(trailersCrc)
                    .putInt(indexCrc);
        }
    }

    private final ObjectFooter footer;
    private final List<Page> pages;

    private IndexPages(ObjectFooter footer, List<Page> pages) {
        this.footer = footer;
        this.pages = List.copyOf(pages);
    }

    /** @param tail the last bytes of the object, at least from {@link ObjectFooter#indexPosition} on if it has pages */
    public static IndexPages decode(ObjectFooter footer, ByteBuffer tail) {
        if (!footer.isPaged()) {
            return new IndexPages(footer, List.of(Page.whole(footer)));
        }
        int restBytes = (int) (footer.objectSizeBytes() - footer.indexPosition());
        ByteBuffer in = tail.slice(tail.limit() - restBytes, restBytes - ObjectFormat.FOOTER_BYTES);
        boolean isValid = in.hasRemaining() && ObjectFormat.crc(in, 0, in.limit()) == footer.indexCrc();
        List<Page> pages = new ArrayList<>();
        long position = footer.trailersPosition();
        long blocks = 0;
        long segments = 0;
        while (isValid && in.hasRemaining()) {
            Page page = new Page(
                    position,
                    (int) blocks,
                    in.getLong(),
                    in.getInt(),
                    in.getInt(),
                    in.getInt(),
                    in.getInt(),
                    in.getInt());
            isValid = page.trailerBytes > 0
                    && page.segmentCount > 0
                    && page.blockCount >= 0
                    && (pages.isEmpty() || pages.get(pages.size() - 1).firstStreamId < page.firstStreamId);
            pages.add(page);
            position += page.sizeBytes();
            blocks += page.blockCount;
            segments += page.segmentCount;
        }
        if (!isValid
                || position != footer.indexPosition()
                || blocks != footer.blockCount()
                || segments != footer.segmentCount()) {
            throw ObjectFormat.corrupt(
                    footer.objectId(), "index directory at position " + footer.indexPosition() + " is corrupt");
        }
        return new IndexPages(footer, pages);
    }

    public ObjectFooter footer() {
        return footer;
    }

    public List<Page> pages() {
        return pages;
    }

    /** The only page that can contain the stream. */
    public Page of(long streamId) {
        int next = 1;
        while (next < pages.size() && pages.get(next).firstStreamId <= streamId) {
            next++;
        }
        return pages.get(next - 1);
    }
}
