package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.kvorum.client.Change;
import dev.kvorum.client.Entry;
import dev.kvorum.client.FolderCount;
import dev.kvorum.client.ListItem;
import dev.kvorum.client.Version;
import dev.kvorum.kvnode.text.JsonLines;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Writes rows and changes as nodes send them. A row also says when its key expires. */
public final class JsonRowWriter implements RowWriter {

  private final JsonLines lines = new JsonLines();
  private final JsonGenerator json;

  public JsonRowWriter(OutputStream out) throws IOException {
    json = lines.open(out);
  }

  public void write(CopiedRow row) throws IOException {
    write(row, Optional.empty());
  }

  @Override
  public void write(CopiedRow row, Optional<ExportMark> mark) throws IOException {
    json.writeStartObject();
    members(row.entry(), Optional.empty());
    row.lifetime().write(json);
    if (mark.isPresent()) {
      json.writeStringField(ExportMark.FIELD, mark.get().text());
    }
    end();
  }

  @Override
  public void writeEmptyExport() throws IOException {
    json.writeStartObject();
    json.writeStringField(ExportMark.FIELD, ExportMark.WHOLE.text());
    end();
  }

  public void write(ListItem item) throws IOException {
    json.writeStartObject();
    switch (item) {
      case ListItem.Folder folder -> lines.member(json, "folder", folder.nameBytes());
      case ListItem.Key key -> {
        lines.member(json, "key", key.nameBytes());
        json.writeNumberField("bytes", key.valueBytes());
        members(key.version(), key.ttl());
      }
    }
    end();
  }

  public void write(FolderCount folder) throws IOException {
    json.writeStartObject();
    lines.member(json, "folder", folder.folder().nameBytes());
    json.writeNumberField("count", folder.count().keys());
    json.writeNumberField("bytes", folder.count().valueBytes());
    end();
  }

  public void write(Change change) throws IOException {
    json.writeStartObject();
    json.writeStringField("type", change.type().name().toLowerCase(Locale.ROOT));
    if (change.entry().isPresent()) {
      members(change.entry().get(), change.entry().get().ttl());
    } else {
      lines.member(json, "key", change.keyBytes());
      if (change.version().isPresent()) {
        members(change.version().get(), Optional.empty());
      }
    }
    end();
  }

  private void members(Entry entry, Optional<Duration> ttl) throws IOException {
    lines.member(json, "key", entry.keyBytes());
    lines.member(json, "value", entry.value());
    members(entry.version(), ttl);
  }

  private void members(Version version, Optional<Duration> ttl) throws IOException {
    json.writeStringField("etag", "\"" + version + "\"");
    if (ttl.isPresent()) {
      json.writeNumberField("ttlMs", ttl.get().toMillis());
    }
  }

  /** Hands the line to the stream, so that a caller may write others between them. */
  private void end() throws IOException {
    json.writeEndObject();
    json.writeRaw('\n');
    json.flush();
  }

  @Override
  public void close() throws IOException {
    json.close();
  }
}
