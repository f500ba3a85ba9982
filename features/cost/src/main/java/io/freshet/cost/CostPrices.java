// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import org.apache.kafka.common.config.AbstractConfig;

/**
 * What things cost. A GB is 2^30 bytes, as on the stores' bills; a month has 730 hours.
 *
 * @param asOf what the prices are those of, and of when
 * @param storageGbMonth a GB that is kept for a month
 * @param thousandWrites a thousand requests that write or list
 * @param thousandReads a thousand requests that read
 * @param writtenGb a GB sent to the store
 * @param readGb a GB that the store sends
 * @param betweenZonesGb a GB from one availability zone to another, both ends
 * @param express those of single-zone stores
 */
public record CostPrices(
        String currency,
        String asOf,
        double storageGbMonth,
        double thousandWrites,
        double thousandReads,
        double writtenGb,
        double readGb,
        double betweenZonesGb,
        StorePrices express) {
    /** Those that the configuration has. */
    public static CostPrices of(AbstractConfig config) {
        return new CostPrices(
                config.getString(CostKeys.CURRENCY),
                config.getString(CostKeys.AS_OF),
                config.getDouble(CostKeys.STORAGE),
                config.getDouble(CostKeys.WRITES),
                config.getDouble(CostKeys.READS),
                config.getDouble(CostKeys.WRITTEN),
                config.getDouble(CostKeys.READ),
                config.getDouble(CostKeys.ZONES),
                new StorePrices(
                        config.getDouble(CostKeys.EXPRESS_WRITES),
                        config.getDouble(CostKeys.EXPRESS_READS),
                        config.getDouble(CostKeys.EXPRESS_WRITTEN),
                        config.getDouble(CostKeys.EXPRESS_READ),
                        config.getDouble(CostKeys.EXPRESS_ZONES)));
    }

    /** The prices of the cluster's object store, which is regional. */
    StorePrices regional() {
        return new StorePrices(thousandWrites, thousandReads, writtenGb, readGb, 0);
    }
}
