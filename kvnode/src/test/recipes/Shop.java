package shop;

import org.springframework.boot.SpringApplication;

/** Prints a property that .ci/recipes has stored in a key. */
public class Shop {
  public static void main(String[] args) {
    try (var context = SpringApplication.run(Shop.class, args)) {
      System.out.println("color=" + context.getEnvironment().getProperty("shop.color"));
    }
  }
}
