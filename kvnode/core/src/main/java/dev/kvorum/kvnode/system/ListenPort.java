package dev.kvorum.kvnode.system;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;

/**
 * A port on which a node listens.
 *
 * @param setting the name of the setting that gives the port, such as {@code peer-port}
 * @param host the value of the setting {@code host}
 */
public record ListenPort(String setting, String host, int port) {

  private static final String HOST_SETTING = "host";

  /** The machine doesn't give the port now. That may change without a change of the settings. */
  public static final class UnavailableException extends IllegalStateException {
    private final String setting;

    private UnavailableException(String setting, String message, Exception cause) {
      super(message, cause);
      this.setting = setting;
    }

    /** The name of the setting whose value can't be used. */
    public String setting() {
      return setting;
    }
  }

  /**
   * @throws UnavailableException whose message names the setting and its value, and says what to do
   */
  public ServerSocketChannel open() {
    var address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw ofHost(
          "this name doesn't resolve. Correct it, or enter it in DNS or /etc/hosts",
          new UnknownHostException(host));
    }
    try {
      return bind(address);
    } catch (UnsupportedAddressTypeException e) {
      throw ofHost("this machine has no IPv6. Turn it on, or use an address of IPv4", e);
    } catch (IOException e) {
      throw explain(e);
    }
  }

  private static ServerSocketChannel bind(InetSocketAddress address) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      return channel.bind(address);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** The JDK passes on only the text of an error. The C libraries differ in one of these texts. */
  private UnavailableException explain(IOException failure) {
    String reason = String.valueOf(failure.getMessage());
    if (reason.contains("assign requested address") || reason.contains("Address not available")) {
      return ofHost(
          "this machine doesn't have that address now. Use one that 'ip address' shows, or"
              + " 0.0.0.0 for all",
          failure);
    }
    String advice = "";
    if (reason.contains("in use")) {
      advice =
          ". Stop what uses it (ss -ltnp 'sport = :%d' names it), or choose another port"
              .formatted(port);
    } else if (reason.contains("Permission denied")) {
      advice = ". Choose a port from 1024 on, or give the node CAP_NET_BIND_SERVICE";
    }
    return new UnavailableException(
        setting,
        "%s %d can't be opened on %s: %s%s".formatted(setting, port, host, reason, advice),
        failure);
  }

  private UnavailableException ofHost(String why, Exception cause) {
    return new UnavailableException(
        HOST_SETTING,
        "%s '%s' can't be used for %s %d: %s".formatted(HOST_SETTING, host, setting, port, why),
        cause);
  }
}
