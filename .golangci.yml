# The linters of `make lint`. A linter is here because it finds faults that hurt; the
# reason stands beside it, as it does beside every exclusion.
version: "2"

run:
  timeout: 15m
  # A result must not depend on a vendored or a half-tidied go.mod.
  modules-download-mode: readonly

linters:
  default: none
  enable:
    # Faults
    - bodyclose # a response body that stays open leaks its connection
    - contextcheck # work that outlives its request because it lost the context
    - copyloopvar # copies that Go 1.22 made needless
    - durationcheck # time.Second * time.Second
    - errcheck # an error that nobody looks at
    - errname # ErrX for values, XError for types: callers find them by name
    - errorlint # == and type switches do not see through wrapping
    - exhaustive # a switch over reasons or modes that a new one slips through
    - gocheckcompilerdirectives # a misspelt //go: directive is silently a comment
    - gosec # what a server must not do
    - govet # the compiler's second opinion
    - makezero # append to a slice made with a length
    - musttag # what is stored or served as JSON states its names
    - nilerr # returns nil although there is an error
    - noctx # requests and listeners that nothing can end
    - reassign # assigning to another package's variable
    - recvcheck # value and pointer receivers mixed: half the methods see a copy
    - rowserrcheck # a query that ended early looks like one that ended
    - sqlclosecheck # the same, leaking
    - staticcheck # the best set of checks there is
    - testifylint # the testing package is enough; see depguard
    - unused # dead code
    # Form
    - depguard # which libraries there are for a purpose; import edges are internal/archtest's
    - funlen # a function that fits on a screen can be checked by reading
    - gocritic # what reviewers would otherwise say
    - misspell # names and comments are read more often than run
    - nolintlint # an exclusion names its linter and its reason
    - predeclared # a variable called len
    - revive # exported things are documented
    - thelper # a helper's failure points at its caller
    - unconvert # conversions that hide the one that matters
    - unparam # a parameter that is always the same
    - usestdlibvars # http.MethodGet
    - wastedassign # a value that nobody reads
  settings:
    depguard:
      rules:
        pure:
          files: ["**/pkg/algorithm/*.go", "**/pkg/activation/*.go", "**/pkg/decision/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: context, desc: pure code takes values and returns values}
            - {pkg: net, desc: pure code takes values and returns values}
            - {pkg: os, desc: pure code takes values and returns values}
            - {pkg: log, desc: the caller logs the decision}
            - {pkg: sync, desc: pure code has no state}
            - {pkg: math/rand, desc: the same arguments give the same answer}
        one-way:
          deny:
            - {pkg: io/ioutil, desc: io and os have it}
            - {pkg: math/rand$, desc: math/rand/v2 needs no seed}
            - {pkg: github.com/pkg/errors, desc: errors and fmt wrap}
            - {pkg: github.com/stretchr/testify, desc: the testing package is enough}
            - {pkg: github.com/sirupsen/logrus, desc: log/slog}
            - {pkg: go.uber.org/zap, desc: log/slog}
    errcheck:
      check-type-assertions: true
      exclude-functions:
        - fmt.Fprint # to a terminal, a test's buffer or a client that may be gone
        - fmt.Fprintf
        - fmt.Fprintln
    exhaustive:
      default-signifies-exhaustive: true
    funlen:
      lines: 60
      statements: 40
      ignore-comments: true
    gocritic:
      enabled-tags: [diagnostic, performance]
      disabled-checks:
        - hugeParam # a Decision or a Key is passed by value so that nobody can change it
        - rangeValCopy # the same
    govet:
      enable-all: true
      disable:
        - fieldalignment # fields stand in the order in which they are understood
        - shadow # err in an inner scope is idiom; unused results are found by others
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      enable-all-rules: false
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: early-return
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: exported
          arguments: [checkPrivateReceivers, disableStutteringCheck]
        - name: indent-error-flow
        - name: package-comments
        - name: range-val-address
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: use-any
        - name: var-naming
          arguments: [[], [], [{skip-package-name-checks: true}]] # internal/archtest has the list
    gosec:
      excludes:
        - G304 # opening a file that a flag names is what the flag is for
  exclusions:
    warn-unused: true
    rules:
      - path: _test\.go
        linters:
          - errcheck # a test that ignores an error fails by what comes of it
          - funlen # a table is as long as it has cases
          - gosec # tests run programs, read files and use certificates of their own
          - noctx # a test's requests end with its server
          - unparam # helpers are written for the next case too
      - path: (test|internal/redistest)/
        linters: [gosec, noctx] # the harness runs programs that outlive a call, and its files are for whoever looks
      - path: test/.*_test\.go
        linters: [thelper] # a scenario is a test, whoever runs it
      - path: test/conformance/oracle/
        text: should have comment
        linters: [revive] # methods of upstream's interfaces, which say what they are

formatters:
  enable:
    - gofmt
    - goimports
  settings:
    goimports:
      local-prefixes: [github.com/dashpot-project/dashpot]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
