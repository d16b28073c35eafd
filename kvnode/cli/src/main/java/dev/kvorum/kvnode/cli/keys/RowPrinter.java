package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.Change;
import dev.kvorum.client.Count;
import dev.kvorum.client.Entry;
import dev.kvorum.client.FolderCount;
import dev.kvorum.client.ListItem;
import dev.kvorum.kvnode.cli.format.CopiedRow;
import dev.kvorum.kvnode.cli.format.JsonRowWriter;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.text.JsonLines;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Prints rows and changes, each as one line whatever is in it: JSON, or fields between tabs. */
final class RowPrinter {

  private final PrintStream out;
  private final boolean isJson;
  private final JsonRowWriter json;

  RowPrinter(PrintStream out, Output output) throws IOException {
    this.out = out;
    isJson = output.isJson();
    json = new JsonRowWriter(out);
  }

  void print(Entry entry, long readAtMillis) throws IOException {
    if (isJson) {
      json.write(CopiedRow.of(entry, readAtMillis));
    } else {
      out.println(field(entry.keyBytes()) + '\t' + field(entry.value()));
    }
  }

  void print(ListItem item) throws IOException {
    if (isJson) {
      json.write(item);
    } else {
      out.println(field(item.nameBytes()));
    }
  }

  void print(FolderCount folder) throws IOException {
    if (isJson) {
      json.write(folder);
    } else {
      Count count = folder.count();
      out.println(
          count.keys() + "\t" + count.valueBytes() + "\t" + field(folder.folder().nameBytes()));
    }
  }

  void print(Change change) throws IOException {
    if (isJson) {
      json.write(change);
    } else {
      String value = change.entry().map(entry -> '\t' + field(entry.value())).orElse("");
      out.println(
          change.type().name().toLowerCase(Locale.ROOT) + '\t' + field(change.keyBytes()) + value);
    }
  }

  private static String field(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.indexOf('\ufffd') < 0 || JsonLines.utf8Length(bytes) == bytes.length) {
      return escaped(text);
    }
    StringBuilder shown = new StringBuilder();
    for (byte b : bytes) {
      boolean printable = b >= ' ' && b < 0x7f && b != '\\';
      shown.append(printable ? String.valueOf((char) b) : b == '\\' ? "\\\\" : hex(b & 0xff));
    }
    return shown.toString();
  }

  private static String escaped(String text) {
    StringBuilder shown = new StringBuilder(text.length());
    text.chars()
        .forEach(
            c -> {
              switch (c) {
                case '\\' -> shown.append("\\\\");
                case '\n' -> shown.append("\\n");
                case '\r' -> shown.append("\\r");
                case '\t' -> shown.append("\\t");
                default -> shown.append(c < ' ' || c == 0x7f ? hex(c) : String.valueOf((char) c));
              }
            });
    return shown.toString();
  }

  private static String hex(int code) {
    return "\\x" + String.format("%02x", code);
  }
}
