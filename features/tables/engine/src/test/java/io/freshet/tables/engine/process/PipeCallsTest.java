// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.tables.api.TopicTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PipeCallsTest {
    private Socket near;
    private Socket far;
    private PipeCalls caller;
    private PipeCalls callee;

    public interface Echo {
        List<TopicTable> echo(List<TopicTable> tables) throws IOException;
    }

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            near = new Socket(listener.getInetAddress(), listener.getLocalPort());
            far = listener.accept();
        }
        caller = new PipeCalls("The far end", near.getInputStream(), near.getOutputStream());
        callee = new PipeCalls("The near end", far.getInputStream(), far.getOutputStream());
        Threads.newThread("near", () -> caller.serve(Echo.class, tables -> tables))
                .start();
    }

    @AfterEach
    void close() throws IOException {
        near.close();
        far.close();
    }

    private Echo servedBy(Echo target) {
        Threads.newThread("far", () -> callee.serve(Echo.class, target)).start();
        return caller.remote(Echo.class);
    }

    @Test
    void aCallMayCallBackAndTextStaysAsItWas() throws IOException {
        List<TopicTable> tables = List.of(new TopicTable("t", "id", Map.of("table.name", "a\r\n\"}\u001f€😀")));

        assertThat(servedBy(given -> callee.remote(Echo.class).echo(given)).echo(tables))
                .isEqualTo(tables);
    }

    @Test
    void anErrorKeepsItsKindAndMessage() {
        Echo rejecting = servedBy(tables -> {
            throw new FreshetException(ErrorKind.DENIED, "not yours");
        });

        assertThatThrownBy(() -> rejecting.echo(List.of()))
                .hasMessage("not yours")
                .hasFieldOrPropertyWithValue("kind", ErrorKind.DENIED);
    }

    @Test
    void theOutcomeIsUnknownWhenTheOtherEndDiesInTheMiddleOfItsResponse() {
        Echo dying = servedBy(tables -> {
            far.getOutputStream().write('{');
            far.close();
            return tables;
        });

        assertThatThrownBy(() -> dying.echo(List.of())).hasFieldOrPropertyWithValue("kind", ErrorKind.INDETERMINATE);
        assertThatThrownBy(() -> dying.echo(List.of())).hasMessage("The far end has exited");
    }
}
