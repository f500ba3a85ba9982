// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rewrite gives a row whose record is deleted the same values as a row whose record it converts. */
class RedeclaredJsonTest extends ExclusionFixture {
    private static final String CASES = """
            a:json             | a:string             | {'a':'one \\'two\\''}
            a:json             | a:none               | {'a':'one'}
            a:json             | a:string             | {'a':{'k':'v'}}
            a:list<json>       | a:list<string>       | {'a':['one',2]}
            a:map<string,json> | a:map<string,string> | {'a':{'k':'one'}}
            none               | a:json               | {'a':'one'}
            a:string           | a:json               | {'a':{'k':'v'}}
            a:json             | a:json, b:long       | {'a':'\\'one\\''}
            a.x:json, d:json   | a:json, d:date       | {'a':{'x':{'k':1}},'d':'2026-03-01'}
            a.x:json           | a:json               | {'a':{'x':'one'}}
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = CASES)
    void withTheDeclarationOfTheRewrite(String before, String after, String value) throws IOException {
        set("column.types", before);
        publish(value, value);
        orders.topic.deleteBefore(0, 1);
        set("column.types", after);

        rewriteAndCompare(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = CASES)
    void afterThePublisherHasStoredTheDeclaration(String before, String after, String value) throws IOException {
        set("column.types", before);
        publish(value);
        set("column.types", after);
        publish(value, value);
        orders.topic.deleteBefore(0, 2);

        rewriteAndCompare(3);
    }

    @Test
    void aStringOfDigitsStaysAString() throws IOException {
        withTheDeclarationOfTheRewrite("none", "a:json", "{'a':'12345'}");
    }

    @Test
    void aSecondRewriteRemovesNoMoreQuotes() throws IOException {
        set("column.types", "a:json");
        publish("{'a':'\\'one\\''}");
        set("column.types", "a:string");
        publish("{'a':'\\'one\\''}");
        orders.topic.deleteBefore(0, 1);
        rewrite();

        rewriteAndCompare(2);
    }

    private void rewriteAndCompare(int rows) throws IOException {
        rewrite();
        assertThat(rows().stream().map(row -> row.substring("0/0 ".length())))
                .hasSize(rows)
                .containsOnly(rows().getLast().substring("0/0 ".length()));
        assertValid();
    }
}
