package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.peer.PeerAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses host names and IP addresses by their form alone. It never asks a name server. */
public final class HostText {

  private static final Pattern NAME = Pattern.compile("(?U)\\w[\\w-]*(\\.[\\w-]+)*\\.?");
  private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");

  /** The interface of a link-local address, as in {@code fe80::1%eth0}. It may appear later. */
  private static final Pattern SCOPE = Pattern.compile("%[\\w.-]+$");

  private HostText() {}

  /** Whether the host stands for all interfaces, as {@code 0.0.0.0} and {@code ::} do. */
  public static boolean isWildcard(String text) {
    return host(text).flatMap(HostText::literal).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  /** Whether only this machine can reach the host. */
  static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** The host without brackets; empty if the text is neither a name nor an IP address. */
  static Optional<String> host(String text) {
    String host = text.replaceFirst("^\\[(.*)]$", "$1");
    boolean isValid =
        host.contains(":") || DIGITS_AND_DOTS.matcher(host).matches()
            ? !host.startsWith("[") && literal(host).filter(HostText::canBeOfHost).isPresent()
            : NAME.matcher(host).matches();
    return isValid ? Optional.of(host) : Optional.empty();
  }

  /** Parses {@code HOST} or {@code HOST:PORT}. Before a port, IPv6 needs brackets. */
  static Optional<PeerAddress> address(String text, int defaultPort) {
    return host(text)
        .map(host -> new PeerAddress(host, defaultPort))
        .or(
            () ->
                PeerAddress.parse(text)
                    .filter(given -> given.port() > 0 && given.port() <= Settings.PORT_MAX)
                    .flatMap(
                        given ->
                            host(given.host()).map(host -> new PeerAddress(host, given.port()))));
  }

  private static Optional<InetAddress> literal(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(SCOPE.matcher(host).replaceFirst("")));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Java reads a port without a host, such as 7080, as the address 0.0.27.168. */
  private static boolean canBeOfHost(InetAddress address) {
    return !(address instanceof Inet4Address)
        || address.getAddress()[0] != 0
        || address.isAnyLocalAddress();
  }
}
