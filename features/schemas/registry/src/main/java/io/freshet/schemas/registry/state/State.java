// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.state;

import io.freshet.common.registry.RegistryStore.View;
import io.freshet.schemas.registry.model.ErrorCode;

/** One revision of the registry, with the changes that a request has made to it. */
public record State(Transaction transaction, Contexts contexts, Schemas schemas, Versions versions, Settings settings) {
    private static final String LAYOUT = "1";

    public static State of(View view) {
        String layout = view.get(Keys.of(Keys.LAYOUT));
        if (layout != null && !layout.equals(LAYOUT)) {
            throw ErrorCode.STORE_FAILED.because("The schema registry is stored in layout " + layout
                    + ", which this broker cannot read. Upgrade it");
        }
        Transaction transaction = new Transaction(view);
        Contexts contexts = new Contexts(transaction);
        Schemas schemas = new Schemas(transaction, contexts);
        return new State(transaction, contexts, schemas, new Versions(transaction, schemas), new Settings(transaction));
    }

    /** Records the layout, if this is the first commit. */
    public static void markLayout(Transaction transaction) {
        transaction.set(Keys.of(Keys.LAYOUT), LAYOUT);
    }
}
