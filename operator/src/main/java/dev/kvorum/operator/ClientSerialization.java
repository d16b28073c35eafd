package dev.kvorum.operator;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.jspecify.annotations.Nullable;

/** Reads and writes any text that the API server has accepted in a resource. */
final class ClientSerialization {

  private ClientSerialization() {}

  static KubernetesSerialization create() {
    // By default Jackson refuses a whole list of resources for one key of over 50,000 characters,
    // and a CRD can't limit the keys of every map.
    JsonFactory json =
        new JsonFactoryBuilder()
            .streamReadConstraints(
                StreamReadConstraints.builder().maxNameLength(Integer.MAX_VALUE).build())
            .characterEscapes(new YamlEscapes())
            .build();
    return new KubernetesSerialization(new ObjectMapper(json), true);
  }

  /** The API server reads a server-side apply as YAML, which allows fewer characters than JSON. */
  private static final class YamlEscapes extends CharacterEscapes {
    private static final int DELETE = 0x7f;

    @Override
    public int[] getEscapeCodesForAscii() {
      int[] codes = standardAsciiEscapesForJSON();
      codes[DELETE] = ESCAPE_STANDARD;
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return Character.isISOControl(character) || character >= 0xfffe
          ? new SerializedString("\\u%04x".formatted(character))
          : null;
    }
  }
}
