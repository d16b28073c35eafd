name: Bug report
description: Kvorum does something wrong, or something else than the manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        **Don't describe a vulnerability here, because issues are public.** Use "Report a vulnerability" on this repository's Security
        tab. If that button is missing, open a blank issue that only asks for a private contact, as `SECURITY.md` describes.

  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Say what you saw, and what you expected. Copy error messages exactly. If data was lost or wrong, say that first.
    validations:
      required: true

  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: >-
        List the commands or requests, without tokens. If you can't reproduce the problem, say when it happened and what the cluster was
        doing, such as an upgrade, a resharding or a restore.
    validations:
      required: true

  - type: input
    id: version
    attributes:
      label: Version
      description: >-
        Give the output of `kv --version` or the tag of the nodes' image, and the commit that you built. If you use the client for Java,
        Go or Python, name it too.
    validations:
      required: true

  - type: dropdown
    id: platform
    attributes:
      label: Where does Kvorum run?
      options:
        - On Kubernetes
        - On servers without Kubernetes
        - On one machine, with kv local
        - Nowhere yet, because the build or the installation fails
    validations:
      required: true

  - type: textarea
    id: report
    attributes:
      label: Report of the cluster
      description: >
        **On Kubernetes,** run `kubectl kv report`, and drag the file `kvorum-CLUSTER-TIME.txt` into this field. Do that soon after the
        problem, because Kubernetes deletes Events after an hour by default, and microk8s after five minutes. In a checkout,
        `export PATH="$PWD/kvnode/bin:$PATH"` makes the command available; `docs/operate/kubectl-plugin.md` describes it.


        The file has the cluster's resources and Events, the list of Kubernetes machines, the output of `kv status`, and the latest logs
        of the nodes, the Jobs and the operator. The command reads no Secret, ConfigMap or stored value, and removes tokens. Addresses and
        the names of machines, images, keyspaces and users stay in the file, and the logs may name keys.


        **Without Kubernetes,** attach the output of `kv status`, your `kvorum.yaml` if you have one, and the log of each node. On a
        server, `journalctl -u kvorum` prints the log. With `kv local`, the logs are in `data/node*/log/node.log`. Nothing is removed from
        these files for you.


        **Read each file before you attach it.** Everybody can see it, so remove tokens, private keys and confidential names.
