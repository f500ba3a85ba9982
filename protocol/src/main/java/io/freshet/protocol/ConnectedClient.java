// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

/**
 * One open connection. The strings that describe the client are supplied by the client.
 *
 * @param address of its host
 * @param principal Kafka's name of the user, such as {@code User:ANONYMOUS}
 * @param clientId empty until its first request
 * @param software the client library's name; {@code unknown} if not reported, as with old clients
 */
public record ConnectedClient(
        String address, String listener, String principal, String clientId, String software, String version) {}
