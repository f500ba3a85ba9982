// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

/** Each context has its own IDs. */
public record SchemaId(String context, int number) {
    @Override
    public String toString() {
        return context.equals(Subject.DEFAULT_CONTEXT) ? Integer.toString(number) : number + " of context " + context;
    }
}
