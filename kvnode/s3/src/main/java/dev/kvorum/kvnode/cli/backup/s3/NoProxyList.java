package dev.kvorum.kvnode.cli.backup.s3;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of {@code NO_PROXY}: domains with their subdomains and an optional port, addresses,
 * CIDR ranges, and patterns with {@code *}. It resolves no names.
 */
record NoProxyList(String text) {

  boolean contains(URI target) {
    String host = String.valueOf(target.getHost()).toLowerCase(Locale.ROOT);
    int defaultPort = target.getScheme().equals("https") ? 443 : 80;
    String withPort = host + ":" + (target.getPort() < 0 ? defaultPort : target.getPort());
    return Stream.of(text.toLowerCase(Locale.ROOT).split("[,|\\s]+"))
        .filter(entry -> !entry.isEmpty())
        .anyMatch(
            entry -> hasName(entry, host) || hasName(entry, withPort) || hasAddress(entry, host));
  }

  private static boolean hasName(String entry, String name) {
    String domain = Pattern.quote(entry.replaceFirst("^\\.", ""));
    return name.matches("(.*\\.)?" + domain.replace("*", "\\E.*\\Q"));
  }

  private static boolean hasAddress(String entry, String host) {
    String[] range = entry.split("/", 2);
    try {
      byte[] network = InetAddress.ofLiteral(range[0]).getAddress();
      byte[] address = InetAddress.ofLiteral(host).getAddress();
      int freeBits = range.length < 2 ? 0 : network.length * Byte.SIZE - Integer.parseInt(range[1]);
      return network.length == address.length
          && new BigInteger(1, network).xor(new BigInteger(1, address)).bitLength() <= freeBits;
    } catch (IllegalArgumentException notAnAddress) {
      return false;
    }
  }
}
