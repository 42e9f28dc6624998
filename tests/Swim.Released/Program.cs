using Swim.Released.Mixed;
using Swim.Released.User;

// Compiled against the packages of the previous release, and run with the libraries of that release and with today's.
return args switch
{
    ["tour"] => await Tour.RunAsync(),
    ["member", "prices", .. var rest] => await PriceService.RunAsync(rest),
    ["member", "shop", .. var rest] => await ShopService.RunAsync(rest),
    ["member", .. var rest] => await DrivenMember.RunAsync(rest),
    _ => 2,
};
