// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Where and how a command prints. */
public final class CommandOutput {
    /** Forms of output. */
    enum Form {
        /** For people. */
        text,
        /** One JSON document. */
        json
    }

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "The output format: text or json (default: text).")
    Form form;

    @SuppressWarnings("NullAway.Init")
    public CommandOutput() {}

    public boolean isJson() {
        return form == Form.json;
    }

    /** A line of text; nothing when the output is JSON. */
    public void text(String format, Object... values) {
        if (!isJson()) {
            out().println(values.length == 0 ? format : String.format(format, values));
        }
    }

    /** The lines of {@code table} that are not printed yet; nothing when the output is JSON. */
    public void table(TextTable table) {
        table.takeLines(this::text);
    }

    /** A line of text in either form. */
    public void always(String line) {
        out().println(line);
        out().flush();
    }

    /** The whole document; nothing when the output is text. */
    public void json(Object document) {
        if (isJson()) {
            try {
                ObjectMapper json = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
                out().println(json.writeValueAsString(document));
            } catch (JsonProcessingException e) {
                throw new FreshetException(ErrorKind.INTERNAL, "Cannot write the result as JSON: " + e.getMessage(), e);
            }
        }
        out().flush();
    }

    /** A line on standard error. */
    public void progress(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
