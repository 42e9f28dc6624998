using Swim.Released.Behaviour;
using Swim.Released.Mixed;
using Swim.Released.User;

// Compiled against the packages of each release, and run with the libraries of that release and with today's.
return args switch
{
    ["tour"] => await Tour.RunAsync(),
    ["names"] => await FeatureNames.RunAsync(),
    ["settings", var libraries] => await Case.PlayAsync(SettingCases.All, libraries, atOnce: 4),
    ["clusters", var libraries] => await Case.PlayAsync(ClusterCases.All, libraries, atOnce: int.MaxValue),
    ["jobs", var libraries] => await Case.PlayAsync(JobCases.All, libraries, atOnce: int.MaxValue),
    ["web", var libraries] => await Case.PlayAsync(WebCases.All, libraries, atOnce: int.MaxValue),
    ["member", "prices", .. var rest] => await PriceService.RunAsync(rest),
    ["member", "shop", .. var rest] => await ShopService.RunAsync(rest),
    ["member", .. var rest] => await DrivenMember.RunAsync(rest),
    _ => 2,
};
