package dev.kvorum.operator.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.regex.Pattern;

/**
 * The quantities in resources, such as {@code 512Mi}. Fabric8 takes any text for one, and fails
 * only when the amount is needed. It also computes all digits of an amount such as {@code
 * 1e999999999}. So the operator checks each quantity when it reads the resource.
 */
public final class Quantities {

  static final String FORM = "a quantity of 0 or more, as 500m, 512Mi or 2G";

  /** Kubernetes' format, without negative amounts and with a limit on the digits. */
  static final String FORMAT =
      "^[+]?([0-9]{1,32}([.][0-9]{0,32})?|[.][0-9]{1,32})([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$";

  /**
   * The same limits for a field whose rule calls {@code isQuantity}. A typo such as {@code 2GB}
   * matches, so that the user gets the rule's sentence and no regular expression.
   */
  static final String LIMITS = "^[+]?[.]?[0-9]{1,32}([.][0-9]{0,32})?([^0-9].{0,3})?$";

  private static final Pattern USABLE = Pattern.compile(FORMAT);
  private static final BigDecimal BYTES_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

  private Quantities() {}

  /** A larger amount than a long can hold counts as the largest long, as in Kubernetes. */
  public static long bytes(String quantity) {
    return Quantity.getAmountInBytes(new Quantity(quantity)).min(BYTES_MAX).longValue();
  }

  /** The API server ignores blanks around the quantities of a pod. */
  private static String checked(JsonParser parser) throws IOException {
    String text = parser.getValueAsString("").strip();
    if (!USABLE.matcher(text).matches()) {
      throw new UnusableValueException("is not " + FORM);
    }
    return text;
  }

  /** Reads a field whose type is {@link Quantity}. */
  static final class QuantityReader extends JsonDeserializer<Quantity> {
    @Override
    public Quantity deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      return new Quantity(checked(parser));
    }
  }

  /** Reads a field that keeps its quantity as text. */
  static final class TextReader extends JsonDeserializer<String> {
    @Override
    public String deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      return checked(parser);
    }
  }
}
