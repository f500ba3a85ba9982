// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** The sizes of data objects by ID, in about 9 bytes each. Used by one thread. */
final class ObjectSizes {
    private static final int PAGE_IDS = 256;
    private static final int SIZE_BITS = 48;
    private static final int GROWTH = 16;

    /** The first element of a page is its number of entries. They ascend, and each has the ID's low bits above the size. */
    private final Map<Long, long[]> pages = new HashMap<>();

    /** −1 if there is no such object. */
    long get(long id) {
        long[] page = pages.get(id / PAGE_IDS);
        return page == null ? -1 : sizeAt(page, index(page, id), id);
    }

    /** Returns the previous size. The size −1 removes the object. */
    long put(long id, long sizeBytes) {
        long[] page = pages.computeIfAbsent(id / PAGE_IDS, absent -> new long[2]);
        int index = index(page, id);
        long previous = sizeAt(page, index, id);
        if (previous >= 0) {
            System.arraycopy(page, index + 1, page, index, (int) page[0] - index);
            page[0]--;
        }
        int end = (int) page[0] + 1;
        if (end == page.length || end + 2 * GROWTH < page.length) {
            page = Arrays.copyOf(page, end + GROWTH);
            pages.put(id / PAGE_IDS, page);
        }
        if (sizeBytes >= 0) {
            System.arraycopy(page, index, page, index + 1, end - index);
            page[index] = entry(id) + sizeBytes;
            page[0]++;
        } else if (page[0] == 0) {
            pages.remove(id / PAGE_IDS);
        }
        return previous;
    }

    private static long entry(long id) {
        return (id % PAGE_IDS) << SIZE_BITS;
    }

    private static int index(long[] page, long id) {
        int found = Arrays.binarySearch(page, 1, (int) page[0] + 1, entry(id));
        return found < 0 ? -found - 1 : found;
    }

    private static long sizeAt(long[] page, int index, long id) {
        return index <= page[0] && page[index] >>> SIZE_BITS == id % PAGE_IDS ? page[index] - entry(id) : -1;
    }
}
