// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.cli.InstantText;
import io.freshet.tables.cli.TableLocationOptions;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.query.AsOf;
import io.freshet.tables.engine.query.QueryRows;
import io.freshet.tables.engine.query.SqlSession;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code freshet query}: SQL over the tables that topics are. */
@Command(
        name = "query",
        description = {
            "Runs a SQL query on tables, reading one snapshot of each: \"select * from topics.orders\".",
            "Lists the tables if no query is given. Queries run in DuckDB, which Maven downloads on first use (80 MB).",
            "Exit codes: 0 success, 1 invalid query, 2 could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeOnExecutionException = QueryCommand.COULD_NOT_RUN)
public final class QueryCommand implements Callable<Integer> {
    private static final int WRONG_QUERY = 1;
    static final int COULD_NOT_RUN = 2;
    private static final long ROWS_FOR_PEOPLE = 100;

    @Spec
    CommandSpec spec;

    @Parameters(paramLabel = "SQL", description = "The SQL query, in quotes.")
    @Nullable
    List<String> words;

    @ArgGroup
    @Nullable
    TableLocationOptions location;

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "The output format: text, csv (for spreadsheets) or json (default: text).")
    Form form;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "The maximum number of rows; 0 means no limit (default: " + ROWS_FOR_PEOPLE
                    + " for text, no limit otherwise).")
    @Nullable
    Long limit;

    @Option(
            names = "--as-of",
            paramLabel = "TIME",
            converter = InstantText.class,
            description = "Query the tables as of this time, such as 2026-01-31T18:00:00Z.")
    @Nullable
    Instant asOf;

    @Option(
            names = "--snapshot",
            paramLabel = "ID",
            description = "Query this snapshot. The query must use only one table.")
    @Nullable
    Long snapshot;

    @Option(
            names = "--max-copy-mb",
            paramLabel = "MB",
            defaultValue = "4096",
            description = "The maximum amount of data that a query may download from the object store (default:"
                    + " ${DEFAULT-VALUE}).")
    long maxCopyMb;

    @Mixin
    HttpAuthenticationOptions authentication;

    @SuppressWarnings("NullAway.Init")
    public QueryCommand() {}

    /** Forms of output. */
    enum Form {
        text,
        csv,
        json
    }

    @Override
    public Integer call() {
        AsOf moment = moment();
        if (maxCopyMb < 0 || (limit != null && limit < 0)) {
            throw new ParameterException(spec.commandLine(), "--limit and --max-copy-mb cannot be negative");
        }
        try (Warehouse warehouse = TableLocationOptions.open(location, authentication);
                QueryDirectory directory = QueryDirectory.create();
                Connection duck = DuckDb.ofUser(this::printLine).open()) {
            return runQuery(new SqlSession(
                    warehouse, duck, new SqlSession.Settings(directory.path(), maxCopyMb << 20, moment)));
        } catch (SQLException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot close DuckDB: " + e.getMessage(), e);
        } catch (FreshetException e) {
            return reportError(e, COULD_NOT_RUN);
        }
    }

    private int runQuery(SqlSession session) {
        try {
            print(session, words == null ? "show tables" : String.join(" ", words));
            return 0;
        } catch (FreshetException e) {
            boolean isWrong = e.kind() == ErrorKind.INVALID || e.kind() == ErrorKind.MISSING;
            return reportError(e, isWrong ? WRONG_QUERY : COULD_NOT_RUN);
        }
    }

    private int reportError(FreshetException error, int code) {
        if (error.kind() == ErrorKind.INTERNAL) {
            throw error;
        }
        printLine("freshet: " + error.getMessage());
        return code;
    }

    private AsOf moment() {
        if (asOf != null && snapshot != null) {
            throw new ParameterException(spec.commandLine(), "--as-of and --snapshot cannot be used together");
        }
        return new AsOf(snapshot, asOf);
    }

    private void print(SqlSession session, String sql) {
        PrintWriter out = spec.commandLine().getOut();
        long maxRows = limit == null ? (form == Form.text ? ROWS_FOR_PEOPLE : 0) : limit;
        maxRows = maxRows == 0 ? Long.MAX_VALUE : maxRows;
        TextRows text = new TextRows(out);
        JsonRows json = new JsonRows(out);
        QueryRows rows = switch (form) {
            case text -> text;
            case csv -> new CsvRows(out);
            case json -> json;
        };
        boolean isWhole = session.query(sql, maxRows, form == Form.json, rows);
        if (form == Form.text) {
            text.end();
        } else if (form == Form.json) {
            json.end();
        }
        out.flush();
        if (!isWhole) {
            printLine("The output is limited to " + maxRows + " rows; use --limit 0 to show all rows");
        }
    }

    private void printLine(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }
}
