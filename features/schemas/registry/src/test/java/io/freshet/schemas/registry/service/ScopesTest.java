// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.registry.RegistryStore.Change;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ScopesTest extends RegistryFixture {
    @Test
    void eachContextHasItsOwnIds() {
        client.register("s", "'int'").json();
        client.importSchema(":.c:s", "'long'", "'id':1").json();
        assertThat(client.post("/contexts/.c/subjects/t/versions", "'string'", "")
                        .id())
                .isEqualTo(2);

        other.get("/schemas/ids/1/schema?subject=s").is("'int'");
        other.get("/schemas/ids/1/schema?subject=:.c:s").is("'long'");
        other.get("/contexts/c/schemas/ids/1/schema").is("'long'");
        other.get("/schemas/ids/2/schema?subject=t").is("'string'");
        other.get("/schemas/ids/2").fails(40403);
        other.get("/contexts").is("['.','.c']");
        other.get("/subjects").is("['s',':.c:s',':.c:t']");
        other.get("/subjects?subjectPrefix=s").is("['s']");
        other.get("/subjects?subjectPrefix=:*:s").is("['s',':.c:s']");
        other.get("/contexts/.c/subjects?offset=1&limit=5").is("[':.c:t']");
        assertThat(other.get("/schemas?subjectPrefix=:.c:&limit=-1").json().findValuesAsText("id"))
                .containsExactly("1", "2");
    }

    @Test
    void aNewIdIsUnusedInAllContexts() {
        assertThat(client.register("s", "'int'").id()).isEqualTo(1);
        assertThat(other.register(":.c:s", "'long'").id()).isEqualTo(2);
        assertThat(client.register("t", "'string'").id()).isEqualTo(3);
        client.put("/contexts/.full/schemas/max-id", "{'maxId':2147483647}").json();
        assertThat(client.register("u", "'bytes'").id()).isEqualTo(4);
    }

    @Test
    void theSubjectOutranksTheDefaultContextUnlessItIsAmbiguous() {
        client.register("logins", "'int'").json();
        client.importSchema(":.eu:s", "'long'", "'id':1").json();
        client.importSchema(":.copy:s", "'long'", "'id':1").json();
        client.get("/schemas/ids/1/schema?subject=s").is("'long'");
        client.get("/schemas/ids/1/schema?subject=unknown").is("'int'");

        client.importSchema(":.us:s", "'string'", "'id':1").json();
        client.get("/schemas/ids/1?subject=s").fails(40403, "ambiguous", ".eu, .us");
        client.get("/contexts/:.:/schemas/ids/1/schema?subject=s").is("'int'");
    }

    @Test
    void aReferenceIsResolvedInTheContextOfItsSchema() {
        client.register("a", record("Other", A)).json();
        client.register(":.c:a", record("A", A)).json();

        client.register(":.c:b", holder("B", "A"), reference("A", "a", 1)).json();

        client.delete("/subjects/:.c:a").fails(42206);
        client.delete("/subjects/a").is("[1]");
    }

    @Test
    void configurationIsInheritedFieldByField() {
        client.get("/config").is("{'compatibilityLevel':'BACKWARD'}");
        client.put("/config", "{'compatibility':'full','normalize':true}").json();
        client.put("/config/:.c:", "{'compatibility':'NONE'}").json();

        other.get("/config/:.c:s").fails(40408);
        other.get("/config/:.c:s?defaultToGlobal=true").is("{'compatibilityLevel':'NONE','normalize':true}");
        other.put("/config/s", "{'normalize':false}").json();
        other.get("/config/s").is("{'compatibilityLevel':'FULL','normalize':false}");
        other.delete("/config/s").is("{'compatibilityLevel':'FULL','normalize':false}");
        other.delete("/config/s").fails(40401);
        other.delete("/config/:.__GLOBAL:").json();
        client.get("/config").is("{'compatibilityLevel':'BACKWARD'}");
    }

    @Test
    void anAliasStandsForItsTarget() {
        client.register(":.c:s", "'int'").json();
        client.put("/config/short", "{'alias':':.c:s'}").json();

        assertThat(client.get("/subjects/short/versions/1")
                        .json()
                        .get("subject")
                        .asText())
                .isEqualTo(":.c:s");
        client.get("/schemas/ids/1/schema?subject=short").is("'int'");
        client.put("/config/short", "{'alias':''}").json();
        client.get("/subjects/short/versions").fails(40401);
    }

    /** The keys and digests are a stored format: a change needs a new layout. */
    @Test
    void theLayoutIsStable() {
        client.importSchema(":.c:s", "'int'", "'id':7,'version':2,'guid':'00112233-4455-6677-8899-aabbccddeeff'")
                .json();
        client.put("/config/t", "{'alias':':.c:s'}").json();
        client.put("/mode", "{'mode':'READONLY'}").json();
        String text = "bbaa2f560ad7305dc805dd946aba626a8e051bf1cd3bd9b83f450adc6199fa48";
        String identity = Client.parse(
                        Objects.requireNonNull(store.latest().entries().get("id\t.c\t0000000007\t")))
                .get("identity")
                .asText();

        assertThat(store.latest().entries().entrySet().stream()
                        .map(entry -> (entry.getKey() + entry.getValue())
                                .replace('\t', '|')
                                .replace('"', '\''))
                        .map(line -> line.replace("'text':'" + text, "'text':'T")
                                .replace(identity, "I")
                                .replace("00112233-4455-6677-8899-aabbccddeeff", "G")))
                .containsExactly(
                        "alias|.c|s|.|t|",
                        "config|.|t|{'alias':':.c:s'}",
                        "context|.c|",
                        "guid|G|{'text':'T','identity':'I','normalized':'I','contract':''}",
                        "guid-id|G|.c|0000000007|",
                        "id|.c|0000000007|{'text':'T','identity':'I','normalized':'I','contract':'','guid':'G'}",
                        "identity1|I||.c|0000000007|",
                        "layout|1",
                        "max-id|.c|7",
                        "mode|.||READONLY",
                        "normalized1|.c|s|I|2147483645|",
                        "schema|.c|0000000007|{'schema':'\\'int\\''}",
                        "subject|.c|s|{'count':1,'liveCount':1,'maxVersion':2}",
                        "use|.c|0000000007|s|0000000002|",
                        "version|.c|s|2147483645|{'id':7,'ts':1000,'deleted':false}");
    }

    @Test
    void anUnknownLayoutIsNeitherReadNorWritten() {
        store.apply(0, List.of(new Change("layout\t", "2")));

        client.get("/schemas/ids/1").fails(50001, "layout 2");
        client.register("s", "'int'").fails(50001, "layout 2");
    }
}
