// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * The router of the HTTP listener. Each request is matched once; its body limit, its authorization and its handler all come from that one
 * match. The most specific template wins. Routes may be added while the server runs. Thread-safe.
 */
public final class WebRoutes {
    private final Route unmatched;
    private volatile List<Entry> entries = List.of();
    private volatile BiFunction<WebRequest, WebResponse, WebResponse> errorConverter = (request, response) -> response;

    private record Entry(PathTemplate template, Route route) {}

    /** The route of a request, and the values of its path variables. */
    record Match(Route route, Map<String, String> variables) {}

    /** A router that responds to unknown paths with 404. */
    public WebRoutes() {
        this(WebGate.OPEN, request -> CompletableFuture.completedFuture(WebResponse.text(404, "Not found")));
    }

    /** A router that passes requests for unknown paths through {@code gate} to {@code handler}. */
    public WebRoutes(WebGate gate, WebRoute handler) {
        this.unmatched = new Route(Set.of(), "/*", gate, Route.Options.DEFAULT, handler);
    }

    /** @throws IllegalArgumentException if the template is invalid, or another route serves the same requests */
    public synchronized void add(Route route) {
        PathTemplate template = PathTemplate.of(route.template());
        for (Entry entry : entries) {
            if (entry.template.isEquivalentTo(template)
                    && !Collections.disjoint(entry.route.methods(), route.methods())) {
                throw new IllegalArgumentException(
                        "A route for " + entry.route.methods() + " " + route.template() + " already exists");
            }
        }
        List<Entry> changed = new ArrayList<>(entries);
        changed.add(new Entry(template, route));
        changed.sort(Comparator.comparing(Entry::template, PathTemplate::compareSpecificity));
        entries = List.copyOf(changed);
    }

    /** Passes every response through {@code converter}, so that it can put the listener's plain-text errors into the format of a protocol. */
    public void convertErrorsWith(BiFunction<WebRequest, WebResponse, WebResponse> converter) {
        errorConverter = converter;
    }

    WebResponse converted(WebRequest request, WebResponse response) {
        return errorConverter.apply(request, response);
    }

    /** All routes that have been added. */
    public List<Route> all() {
        return entries.stream().map(Entry::route).toList();
    }

    Match match(String method, RequestPath path) {
        Set<String> allowed = new TreeSet<>();
        for (Entry entry : entries) {
            Optional<Map<String, String>> variables = entry.template.match(path.segments());
            if (variables.isPresent()) {
                if (entry.route.methods().contains(method)) {
                    return new Match(entry.route, variables.get());
                }
                allowed.addAll(entry.route.methods());
            }
        }
        return new Match(allowed.isEmpty() ? unmatched : methodNotAllowed(allowed), Map.of());
    }

    private static Route methodNotAllowed(Set<String> methods) {
        String allowed = String.join(", ", methods);
        WebResponse response =
                WebResponse.text(405, "Method not allowed; use " + allowed).with("Allow", allowed);
        return Route.open("/*", request -> CompletableFuture.completedFuture(response));
    }
}
