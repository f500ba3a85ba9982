// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Spellings that protoc accepts, and Wire's parser alone does not. */
class ProtobufSpellingsTest {
    private static final String HEADER = """
            package p; import 'google/protobuf/descriptor.proto';
            message R { optional double d = 1; optional R repeated = 2; repeated R all = 3; extensions 9 to 10; }
            extend google.protobuf.FileOptions { optional R r = 5000; }
            extend R { optional int32 x = 9; }
            """;

    /** A tilde stands for white space with comments. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            message M { optional p~.R a = 1; }                 | message M { optional R a = 1; }
            message M { repeated~.~p.~R a = 1; }               | message M { repeated R a = 1; }
            message M { oneof o { p~.R a = 1; } }              | message M { oneof o { R a = 1; } }
            message M { map<bool, p~.R> a = 1; }               | message M { map<bool, R> a = 1; }
            extend.p.R { repeated.p.R a = 10; }                | extend R { repeated R a = 10; }
            service S { rpc A(p~.R) returns (stream~.p~.R); }  | service S { rpc A(R) returns (stream R); }
            option (p~.r)~.~repeated~.~(x) = 1;                | option (r) = { repeated { [p.x]: 1 } };
            option (r) = { repeated < d: .5 > };               | option (r).repeated.d = 0.5;
            option (r) = { all [~{ d: 1 }, <>] [p.x]: 1 };     | option (r) = { all { d: 1 } all {} [p.x]: 1 };
            option (r).d = 0x10;                               | option (r).d = 16;
            enum E { A = -0x1F; B = -~2; }                     | enum E { A = -31; B = -2; }
            message M { optional float a = 1 [default=-nan]; } | message M { optional float a = 1 [default=nan]; }
            """)
    void bothSpellingsHaveOneIdentity(String unusual, String usual) {
        assertThat(identity(HEADER + unusual.replace("~", " // a.b\n\f /* . */ ")))
                .isEqualTo(identity(HEADER + usual));
    }

    @Test
    void linesKeepTheirNumbersAfterANameAcrossLines() {
        assertThatThrownBy(() -> identity("message M { optional a\n.b\n.C c = x; }"))
                .hasMessageContaining(":3:");
    }

    @Test
    void aNameAcrossLinesIsLimited() {
        assertThatThrownBy(() -> identity("option a" + "\n.a".repeat(100_000) + " = 1;"))
                .hasMessageContaining("1024 characters");
    }

    @Test
    void anExtensionMayBeNamedGroup() {
        assertThat(identity("edition = '2023'; message M { extensions 1; } extend M { string group = 1; }"))
                .contains("string group = 1;");
    }

    private static String identity(String text) {
        return ProtobufDefinition.parse(text, List.of()).identity();
    }
}
