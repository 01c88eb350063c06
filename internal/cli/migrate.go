package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/util/workqueue"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/migrate"
	"github.com/dashpot-project/dashpot/internal/offline"
)

const migrateHelp = `Add Dashpot to ScaledObjects and print the result. The cluster is never changed.

--mode companion adds one trigger and leaves the others alone. It works with any KEDA scaler.
--mode replace converts the triggers that Dashpot reads itself, and moves the HPA's behavior
into them.

An object that cannot be migrated is printed unchanged, with the reason on stderr.`

const migrateExamples = `  # Preview the change, then make it
  dashpot migrate -f manifests/ --diff
  dashpot migrate -f manifests/ --in-place

  # Migrate a ScaledObject in the cluster
  dashpot migrate worker -n shop | kubectl replace -f -

  # Let Dashpot read the source, without applying its decisions yet
  dashpot migrate -f worker.yaml --mode replace --shadow

  # Go back to KEDA alone
  dashpot migrate -f manifests/ --revert --in-place`

type migrateCommand struct {
	options       migrate.Options
	cluster       *clusterFlags
	paths         []string
	mode          string
	diff, inPlace bool
}

func newMigrate() *cobra.Command {
	c := &migrateCommand{}
	cmd := &cobra.Command{
		Use: "migrate (-f PATH | NAME...)", Short: "Add Dashpot to ScaledObjects, or remove it",
		Long: migrateHelp, Example: migrateExamples, PreRunE: c.validate, RunE: c.run,
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	addFilenameFlag(cmd, &c.paths)
	addChoiceFlag(cmd, &c.mode, "mode", "", "add a trigger, or convert the existing ones", "companion", "replace")
	flags.BoolVar(&c.diff, "diff", false, "print a unified diff instead of the manifests")
	flags.BoolVar(&c.inPlace, "in-place", false, "rewrite the files instead of printing them")
	flags.BoolVar(&c.options.Shadow, "shadow", false, "report decisions without applying them; run again without it to apply them")
	flags.BoolVar(&c.options.Revert, "revert", false, "remove Dashpot from the objects")
	flags.StringVar(&c.options.ScalerAddress, "scaler-address", migrate.DefaultScalerAddress, "`host:port` of Dashpot's scaler, for new triggers")
	flags.StringVar(&c.options.ScalerAuthentication, "scaler-authentication", "", "`NAME` of the TriggerAuthentication for mTLS to the scaler, or ClusterTriggerAuthentication/NAME")
	flags.StringVar(&c.options.ServiceNamespace, "service-namespace", "", "namespace that replace adds to short host names (default: the object's)")
	flags.Func("keda-version", "KEDA `version` to write for, such as 2.16 (default: any)", setVersion(&c.options.KEDA))
	flags.Func("kubernetes-version", "Kubernetes `version` to write for, such as 1.35 (default: any)", setVersion(&c.options.Kubernetes))
	c.cluster = addClusterFlags(cmd)
	cmd.ValidArgsFunction = c.cluster.completeScaledObjects
	cmd.MarkFlagsMutuallyExclusive("diff", "in-place")
	cmd.MarkFlagsMutuallyExclusive("revert", "shadow")
	return cmd
}

func setVersion(v **version.Version) func(string) error {
	return func(text string) (err error) {
		*v, err = version.ParseGeneric(text)
		return err
	}
}

func (c *migrateCommand) validate(_ *cobra.Command, names []string) error {
	switch {
	case (len(names) == 0) == (len(c.paths) == 0):
		return errors.New("give either -f before each file or directory, or the names of ScaledObjects in the cluster")
	case c.inPlace && (len(names) > 0 || slices.Contains(c.paths, "-")):
		return errors.New("--in-place needs files; to change the cluster, pipe the output to kubectl replace -f -")
	case strings.Contains(strings.TrimPrefix(c.options.ScalerAuthentication, "ClusterTriggerAuthentication/"), "/"):
		return errors.New("--scaler-authentication must be NAME or ClusterTriggerAuthentication/NAME")
	case !offline.IsScalerAddress(c.options.ScalerAddress):
		return fmt.Errorf("--scaler-address %q must be host:port, such as %s", c.options.ScalerAddress, migrate.DefaultScalerAddress)
	}
	return nil
}

func (c *migrateCommand) run(cmd *cobra.Command, names []string) error {
	c.options.Replace, c.options.Namespace = c.mode == "replace", c.cluster.overrides.Context.Namespace
	if !cmd.Flags().Changed("scaler-address") {
		c.options.ScalerAddress = "" // existing triggers need not match the default
	}
	files, err := manifest.Read(c.paths, cmd.InOrStdin())
	if err != nil {
		return err
	}
	for _, name := range names {
		file, err := c.fetch(cmd, name)
		if err != nil {
			return err
		}
		files = append(files, file)
	}
	summary := c.migrate(context.WithoutCancel(cmd.Context()), manifest.Objects(files), cmd.ErrOrStderr())
	switch {
	case c.inPlace:
		err = manifest.Save(files)
	case c.diff:
		err = manifest.Diff(cmd.OutOrStdout(), files)
	default:
		err = manifest.Print(cmd.OutOrStdout(), files)
	}
	if err == nil {
		fmt.Fprintln(cmd.ErrOrStderr(), summary)
	}
	return err
}

// fetch reads a ScaledObject from the cluster, with the authentications that replace checks.
func (c *migrateCommand) fetch(cmd *cobra.Command, name string) (*manifest.File, error) {
	if slices.Contains([]string{".yaml", ".yml", ".json", "."}, filepath.Ext(name)) || strings.HasSuffix(name, "/") {
		return nil, fmt.Errorf("%s looks like a path; use -f %[1]s", name)
	}
	for _, prefix := range []string{"so/", "scaledobject/", "scaledobjects/", "scaledobject.keda.sh/"} {
		name = strings.TrimPrefix(name, prefix)
	}
	file, err := c.cluster.getKEDA(cmd.Context(), manifest.KindScaledObject, name)
	if err != nil || !c.options.Replace {
		return file, err
	}
	spec, err := file.Objects[0].ScaledObject()
	if err != nil {
		return nil, err
	}
	for _, t := range spec.Triggers {
		if ref := t.AuthenticationRef; ref != nil {
			// The migration adds a note for an authentication that it cannot see.
			if auth, err := c.cluster.getKEDA(cmd.Context(), cmp.Or(ref.Kind, "TriggerAuthentication"), ref.Name); err == nil {
				c.options.Authentications = append(c.options.Authentications, auth.Objects...)
			}
		}
	}
	return file, nil
}

func (c *migrateCommand) migrate(ctx context.Context, all []*manifest.Object, stderr io.Writer) (summary string) {
	var objects []*manifest.Object
	for _, o := range all {
		if kind := o.IntendedKind(); kind == manifest.KindScaledObject || kind == manifest.KindScaledJob {
			objects = append(objects, o)
		} else if strings.HasSuffix(o.Kind, "TriggerAuthentication") {
			c.options.Authentications = append(c.options.Authentications, o)
		}
	}
	if len(objects) == 0 {
		return "no ScaledObjects or ScaledJobs found"
	}
	results, errs := make([]migrate.Result, len(objects)), make([]error, len(objects))
	workqueue.ParallelizeUntil(ctx, runtime.GOMAXPROCS(0), len(objects), func(i int) {
		results[i], errs[i] = migrate.Object(objects[i], c.options)
	})
	changed, skipped := 0, 0
	for i, o := range objects {
		notes := results[i].Notes
		if errs[i] != nil {
			skipped++
			notes = []string{"skipped: " + errs[i].Error()}
		} else if results[i].Changed {
			changed++
		}
		for _, note := range notes {
			fmt.Fprintf(stderr, "%s:%d: %s: %s\n", o.File, o.Line(), o, note)
		}
	}
	return fmt.Sprintf("%d changed, %d already up to date, %d skipped", changed, len(objects)-changed-skipped, skipped)
}
