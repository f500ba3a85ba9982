// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.config;

import java.net.InetAddress;

/** A range of client addresses in one zone. The bits of {@code address} after the prefix are ignored. */
public record ZoneNetwork(InetAddress address, int prefixBits, String zone) {
    public boolean contains(InetAddress client) {
        byte[] ours = address.getAddress();
        byte[] theirs = client.getAddress();
        if (ours.length != theirs.length) {
            return false;
        }
        for (int bit = 0; bit < prefixBits; bit += Byte.SIZE) {
            int difference = (ours[bit / Byte.SIZE] ^ theirs[bit / Byte.SIZE]) & 0xFF;
            if (difference >>> Math.max(0, bit + Byte.SIZE - prefixBits) != 0) {
                return false;
            }
        }
        return true;
    }
}
