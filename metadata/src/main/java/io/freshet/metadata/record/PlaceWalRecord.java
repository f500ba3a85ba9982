// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.FreshetVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/** The stores of an open WAL; behind the WAL's name: the length of {@link #encode(WalPlacement) the placement}, int, and its bytes. */
public final class PlaceWalRecord extends NamedWalRecord {
    static final short API_KEY = FIRST_API_KEY + 18;

    private WalPlacement placement;

    PlaceWalRecord() {
        this(0, 0, WalPlacement.MAIN);
    }

    public PlaceWalRecord(int brokerId, long walEpoch, WalPlacement placement) {
        super(API_KEY, brokerId, walEpoch);
        this.placement = placement;
    }

    public WalPlacement placement() {
        return placement;
    }

    /** The version and the number of stores, ints. Then the URI and the mark of each store, as an int length and UTF-8. */
    public static byte[] encode(WalPlacement placement) {
        List<byte[]> texts = new ArrayList<>();
        for (WalStore store : placement.stores()) {
            texts.add(store.uri().getBytes(StandardCharsets.UTF_8));
            texts.add(store.mark().getBytes(StandardCharsets.UTF_8));
        }
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES
                        + texts.stream()
                                .mapToInt(text -> Integer.BYTES + text.length)
                                .sum())
                .putInt(placement.version())
                .putInt(placement.stores().size());
        texts.forEach(text -> out.putInt(text.length).put(text));
        return out.array();
    }

    /** The inverse of {@link #encode(WalPlacement)}. */
    public static WalPlacement decodePlacement(ByteBuffer in) {
        int version = in.getInt();
        List<WalStore> stores = new ArrayList<>();
        for (int count = in.getInt(); count > 0; count--) {
            stores.add(new WalStore(text(in), text(in)));
        }
        return new WalPlacement(version, stores);
    }

    private static String text(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    @Override
    public short since() {
        return FreshetVersion.WAL_STORES;
    }

    @Override
    int sizeBytes() {
        return super.sizeBytes() + Integer.BYTES + encode(placement).length;
    }

    @Override
    void encode(Writable out) {
        super.encode(out);
        byte[] bytes = encode(placement);
        out.writeInt(bytes.length);
        out.writeByteArray(bytes);
    }

    @Override
    void decode(Readable in) {
        super.decode(in);
        placement = decodePlacement(ByteBuffer.wrap(in.readArray(in.readInt())));
    }

    @Override
    public String toString() {
        return super.toString() + " in " + placement;
    }
}
