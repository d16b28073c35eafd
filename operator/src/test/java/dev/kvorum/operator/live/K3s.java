package dev.kvorum.operator.live;

import dev.kvorum.operator.FlakyConnection;
import dev.kvorum.operator.K3sContainers;
import dev.kvorum.operator.OperatorSetup;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.k3s.K3sContainer;

/**
 * One API server for all tests of a run, with the CRD and the operator's roles as {@code kubectl
 * apply} gets them; each test takes a namespace of its own, or asks for a {@link LiveCluster},
 * which ends with it. The server is that of {@code -Dlive.kubeconfig=}, where no operator may be
 * installed, or k3s in a container. Without a container engine the tests are skipped.
 */
final class K3s implements ExecutionCondition, BeforeAllCallback, ParameterResolver {

  private static final List<String> CRDS =
      List.of(
          "manifests/00-crd.yaml",
          "manifests/00-keyspace-crd.yaml",
          "manifests/00-restore-crd.yaml",
          "manifests/00-standby-crd.yaml",
          "manifests/00-user-crd.yaml");
  private static final String NAMESPACE = "live-";
  private static final String NO_FINALIZERS = "{\"metadata\":{\"finalizers\":null}}";

  /** The deadline of a request, for a server that many tests use at the same time. */
  private static final int TIMEOUT_MILLIS = 120_000;

  private static final List<String> ROLES =
      List.of(
          "../rbac/11-operator-clusterrole.yaml",
          "../rbac/15-operator-machines-clusterrole.yaml",
          "../rbac/16-operator-machines-clusterrolebinding.yaml",
          "../rbac/17-view-clusterrole.yaml",
          "../rbac/18-edit-clusterrole.yaml",
          "../rbac/19-operator-secrets-clusterrole.yaml");
  private static final String OPERATOR = "system:serviceaccount:kvorum-system:kvorum-operator";
  private static final Map<String, String> INSTALLED =
      Map.of("app.kubernetes.io/name", "kvorum-operator");

  /**
   * Only an explicit setting, never the default kubeconfig: these tests create and delete objects
   * that all namespaces share.
   */
  private static final Optional<Path> GIVEN =
      Optional.ofNullable(System.getProperty("live.kubeconfig")).map(Path::of);

  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(K3s.class);

  /** The API server as tests use it. */
  static final class Server implements AutoCloseable {

    private final Optional<K3sContainer> container;
    private final String kubeconfig;
    private final Config access;
    private final KubernetesClient client;
    private final AtomicInteger namespaces = new AtomicInteger();

    private Server() {
      container = GIVEN.isPresent() ? Optional.empty() : Optional.of(K3sContainers.start());
      kubeconfig = container.map(K3sContainer::getKubeConfigYaml).orElseGet(K3s::given);
      access =
          new ConfigBuilder(Config.fromKubeconfig(kubeconfig))
              .withConnectionTimeout(TIMEOUT_MILLIS)
              .withRequestTimeout(TIMEOUT_MILLIS)
              .build();
      // It reads all that the operator can read, and has deadlines of its own.
      client = OperatorSetup.clientBuilder(access).withConfig(access).build();
      refuseAnOperator();
      installCrds();
      grant();
    }

    void installCrds() {
      installCrds(Path.of(".."));
    }

    /**
     * Installs the CRDs of the folder {@code manifests} in this folder. A release may lack some.
     */
    void installCrds(Path project) {
      client
          .resourceList(
              CRDS.stream()
                  .map(project::resolve)
                  .filter(Files::exists)
                  .flatMap(each -> apply(each.toString()).stream())
                  .toList())
          .waitUntilCondition(K3s::isEstablished, Eventually.LONG.toSeconds(), TimeUnit.SECONDS);
    }

    /** Fails if an operator is installed: it would reconcile the tests' clusters, too. */
    private void refuseAnOperator() {
      var installed = client.apps().deployments().inAnyNamespace().withLabels(INSTALLED).list();
      if (!installed.getItems().isEmpty()) {
        throw new IllegalStateException("an operator is installed on this Kubernetes already");
      }
    }

    /** Creates the operator's roles; RoleBindings give them to it in single namespaces. */
    void grant() {
      ROLES.forEach(this::apply);
    }

    String kubeconfig() {
      return kubeconfig;
    }

    /** Whether this Kubernetes is older than 1.{@code minor}. */
    boolean isBefore(int minor) {
      // The field "minor" is not always a number: some providers report "30+".
      String version = client.getKubernetesVersion().getGitVersion();
      return Integer.parseInt(version.split("\\.")[1]) < minor;
    }

    private List<HasMetadata> apply(String file) {
      return client.resourceList(read(file)).serverSideApply();
    }

    private List<HasMetadata> read(String file) {
      try (InputStream yaml = new FileInputStream(file)) {
        return client.load(yaml).items();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** A direct client with all rights. */
    KubernetesClient client() {
      return client;
    }

    /** Access through this proxy as the operator's account, with its rights from {@code rbac/}. */
    Config through(FlakyConnection flakyConnection) {
      return new ConfigBuilder(access)
          .withMasterUrl("https://127.0.0.1:" + flakyConnection.port())
          .withImpersonateUsername(OPERATOR)
          .build();
    }

    /** A client for a user with only one of Kubernetes' own roles in this namespace. */
    KubernetesClient as(String role, String namespace) {
      String user = role + "-of-" + namespace;
      bind(user, role, namespace);
      return as(user);
    }

    private KubernetesClient as(String user) {
      return new KubernetesClientBuilder()
          .withConfig(new ConfigBuilder(access).withImpersonateUsername(user).build())
          .build();
    }

    FlakyConnection wire() throws IOException {
      URI server = URI.create(access.getMasterUrl());
      return new FlakyConnection(
          InetAddress.getLoopbackAddress(), server.getHost(), server.getPort());
    }

    /** Creates a namespace in which the operator has its rights, and returns the name. */
    String namespace() {
      String name = NAMESPACE + namespaces.incrementAndGet();
      client
          .resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build())
          .create();
      bind(OPERATOR, "kvorum-operator-secrets", name);
      bind(OPERATOR, "kvorum-operator", name);
      try (KubernetesClient operator = as(OPERATOR)) {
        Eventually.that("the binding counts", () -> may(operator, "list", name), () -> name);
      }
      return name;
    }

    private void bind(String user, String role, String namespace) {
      client
          .resource(
              new RoleBindingBuilder()
                  .withNewMetadata()
                  .withName(role)
                  .withNamespace(namespace)
                  .endMetadata()
                  .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", role)
                  .addNewSubject("rbac.authorization.k8s.io", "User", user, null)
                  .build())
          .create();
    }

    @Override
    public void close() {
      if (container.isEmpty()) {
        leaveNothing();
      }
      client.close();
      container.ifPresent(K3sContainer::stop);
    }

    /** Deletes everything: other tests install an operator on this Kubernetes afterwards. */
    private void leaveNothing() {
      for (int number = 1; number <= namespaces.get(); number++) {
        // No operator is left to remove finalizers.
        for (var kind : List.of(KVUser.class, KVKeyspace.class)) {
          client
              .resources(kind)
              .inNamespace(NAMESPACE + number)
              .resources()
              .forEach(each -> each.patch(PatchContext.of(PatchType.JSON_MERGE), NO_FINALIZERS));
        }
        client.namespaces().withName(NAMESPACE + number).delete();
      }
      ROLES.forEach(file -> client.resourceList(read(file)).delete());
      List<HasMetadata> crds = CRDS.stream().flatMap(each -> read("../" + each).stream()).toList();
      client.resourceList(crds).delete();
      Eventually.that(
          "the CRD goes",
          () -> client.resourceList(crds).get().stream().allMatch(Objects::isNull),
          () -> client.resourceList(crds).get());
    }
  }

  private static String given() {
    try {
      return Files.readString(GIVEN.orElseThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether this user may do this with clusters. New RoleBindings take effect after a moment. */
  static boolean may(KubernetesClient somebody, String verb, String namespace) {
    var question =
        new SelfSubjectAccessReviewBuilder()
            .withNewSpec()
            .withNewResourceAttributes()
            .withGroup("kvorum.dev")
            .withResource("kvclusters")
            .withVerb(verb)
            .withNamespace(namespace)
            .endResourceAttributes()
            .endSpec()
            .build();
    return somebody
        .authorization()
        .v1()
        .selfSubjectAccessReview()
        .create(question)
        .getStatus()
        .getAllowed();
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return GIVEN.isPresent() || DockerClientFactory.instance().isDockerAvailable()
        ? ConditionEvaluationResult.enabled("there is a Kubernetes, or an engine to run one in")
        : ConditionEvaluationResult.disabled(
            "no container engine answers, to run an API server in, and -Dlive.kubeconfig names"
                + " none");
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    server(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == Server.class || type == LiveCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == LiveCluster.class
        ? stage(context)
        : server(context);
  }

  private static Server server(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(STORE)
        .getOrComputeIfAbsent("server", _ -> new Server(), Server.class);
  }

  private static LiveCluster stage(ExtensionContext context) {
    return context
        .getStore(STORE)
        .getOrComputeIfAbsent("stage", _ -> new LiveCluster(server(context)), LiveCluster.class);
  }

  private static boolean isEstablished(HasMetadata object) {
    return object instanceof CustomResourceDefinition crd
        && crd.getStatus() != null
        && crd.getStatus().getConditions() != null // the server is still looking at it
        && crd.getStatus().getConditions().stream()
            .anyMatch(
                each -> each.getType().equals("Established") && each.getStatus().equals("True"));
  }
}
